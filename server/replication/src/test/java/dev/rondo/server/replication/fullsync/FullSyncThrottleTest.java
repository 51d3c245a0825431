package dev.rondo.server.replication.fullsync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FullSyncThrottleTest {
    private static final long MS = 1_000_000;
    private static final int PART_BYTES = 50_000;

    private long nowNs = -7;
    private final FullSyncThrottle throttle = new FullSyncThrottle(nowNs);

    private void sendPart(long takesNs) {
        throttle.sent(PART_BYTES, nowNs, nowNs + takesNs);
        nowNs += takesNs;
    }

    /** Runs a sync thread that could send 100 MB in a second. Returns the megabytes that it sends in that time. */
    private double megabytesInASecond(long sleepNs) {
        long bytes = 0;
        for (long endNs = nowNs + 1000 * MS; nowNs < endNs; ) {
            if (throttle.isOpen(nowNs)) {
                sendPart(MS / 2);
                bytes += PART_BYTES;
            } else {
                nowNs += sleepNs;
            }
        }
        return bytes / 1e6;
    }

    @Test
    void withoutARateTheThreadWorksHalfOfTheTime() {
        assertEquals(50, megabytesInASecond(MS), 1);
    }

    @Test
    void aBusyNodeThatWakesTheThreadLateGivesItTheSameShare() {
        assertEquals(50, megabytesInASecond(10 * MS), 1);
    }

    @Test
    void aRateIsKeptOnIdleAndBusyNodes() {
        throttle.limit(() -> 10_000_000);
        assertEquals(10, megabytesInASecond(MS), 0.2);
        assertEquals(10, megabytesInASecond(10 * MS), 0.2);
    }

    @Test
    void aRateCanTakeMoreThanHalfOfTheTime() {
        throttle.limit(() -> 80_000_000);
        assertEquals(80, megabytesInASecond(MS), 1);
    }

    @Test
    void idleTimeIsNotSavedUp() {
        nowNs += 60_000 * MS;
        assertEquals(50, megabytesInASecond(MS), 1);
    }

    @Test
    void aLongStallCausesOnlyAShortRest() {
        sendPart(5000 * MS);
        assertTrue(throttle.isOpen(nowNs + FullSyncThrottle.MAX_REST_NS));
    }

    @Test
    void aNewRateTakesEffectAtOnce() {
        throttle.limit(() -> 1);
        assertTrue(throttle.isOpen(nowNs));
        sendPart(MS);
        assertFalse(throttle.isOpen(nowNs));
        throttle.limit(() -> 0);
        assertTrue(throttle.isOpen(nowNs));
    }
}
