package dev.rondo.server.replication.rate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HandoverScheduleTest {
    private static final long MS = 1_000_000;
    private static final int GROUP = 64;
    private static final long START_NS = -5000 * MS;

    private final HandoverSchedule schedule = new HandoverSchedule(GROUP, START_NS);

    /** Hands over full groups as early as allowed, and returns the milliseconds until the last one. */
    private long msFor(int groups, boolean isAnyoneLeaving) {
        long nowNs = START_NS;
        for (int left = groups; left > 0; left--) {
            while (schedule.isTooSoon(left * GROUP, isAnyoneLeaving, nowNs)) {
                nowNs += MS;
            }
            schedule.restart(nowNs);
        }
        return (nowNs - START_NS) / MS;
    }

    @Test
    void aFewGroupsGoAtOnce() {
        assertEquals(0, msFor(HandoverSchedule.MANY_GROUPS, false));
    }

    @Test
    void manyGroupsKeepADistance() {
        assertEquals(10 * 25, msFor(HandoverSchedule.MANY_GROUPS + 10, false));
    }

    @Test
    void aNodeThatLeavesKeepsALongerDistance() {
        schedule.spreadUntil(START_NS + 60_000 * MS);
        assertEquals(10 * 160, msFor(11, true));
    }

    @Test
    void aNodeThatLeavesUsesItsTimeButNoMore() {
        schedule.spreadUntil(START_NS + 2000 * MS);
        long tookMs = msFor(128, true);
        assertTrue(tookMs > 1900 && tookMs <= 2000, tookMs + " ms");
    }

    @Test
    void aNodeDoesNotHoldUpTheLeaveOfAnother() {
        assertEquals(0, msFor(128, true));
    }

    @Test
    void aNodeWithClientsWaitsLongerForAGroupButOnlyUntilItIsFull() {
        assertTrue(schedule.isGathering(GROUP - 1, HandoverSchedule.IDLE_GATHER_NS, false));
        assertFalse(schedule.isGathering(GROUP - 1, HandoverSchedule.GATHER_NS, false));
        assertFalse(schedule.isGathering(GROUP, 0, false));
        assertTrue(schedule.isGathering(GROUP, 0, true));
        assertFalse(schedule.isGathering(1, HandoverSchedule.IDLE_GATHER_NS, true));
    }
}
