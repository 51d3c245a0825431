package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderWaitTimeoutTest {
    private static final int GROUP = 3;
    private static final int OTHER = 4;

    private long nowNs;
    private final LeaderWaitTimeout leaderWaitTimeout = new LeaderWaitTimeout(() -> nowNs);

    /** The clock can start anywhere, so its first value may be one that has another meaning. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, -1, -1_500_000_000L, Long.MAX_VALUE - 7})
    void theTimeBeginsWithTheFirstRequest(long startNs) {
        nowNs = startNs;
        assertFalse(leaderWaitTimeout.hasEnded(), "nobody waits");
        assertTrue(leaderWaitTimeout.mayWait(GROUP));
        nowNs += LeaderWaitTimeout.MAX_WAIT_NS - 10;
        assertTrue(leaderWaitTimeout.mayWait(GROUP));
        assertFalse(leaderWaitTimeout.hasEnded());
        nowNs += 20;
        assertFalse(leaderWaitTimeout.mayWait(GROUP));
        assertTrue(leaderWaitTimeout.mayWait(OTHER), "groups do not depend on each other");
    }

    @Test
    void theEndIsToldOnce() {
        leaderWaitTimeout.mayWait(GROUP);
        leaderWaitTimeout.mayWait(OTHER);
        nowNs += 2 * LeaderWaitTimeout.MAX_WAIT_NS;
        assertTrue(leaderWaitTimeout.hasEnded());
        assertFalse(leaderWaitTimeout.hasEnded());
        assertFalse(leaderWaitTimeout.mayWait(GROUP));
        assertFalse(leaderWaitTimeout.mayWait(OTHER));
        nowNs += 2 * LeaderWaitTimeout.MAX_WAIT_NS;
        assertFalse(leaderWaitTimeout.hasEnded());
        assertFalse(leaderWaitTimeout.mayWait(GROUP), "until there is a leader");
    }

    @Test
    void aLeaderGivesTheNextRequestsNewTime() {
        leaderWaitTimeout.mayWait(GROUP);
        nowNs += 2 * LeaderWaitTimeout.MAX_WAIT_NS;
        assertTrue(leaderWaitTimeout.hasEnded());
        leaderWaitTimeout.leaderFound(GROUP);
        assertTrue(leaderWaitTimeout.mayWait(GROUP));
        nowNs += LeaderWaitTimeout.MAX_WAIT_NS / 2;
        assertTrue(leaderWaitTimeout.mayWait(GROUP));
        assertFalse(leaderWaitTimeout.hasEnded());
    }

    @Test
    void nobodyWaitsWhileTheNodeIsCutOff() {
        assertTrue(leaderWaitTimeout.mayWait(GROUP));
        for (int i = 1; i < LeaderWaitTimeout.LOOKS; i++) {
            assertFalse(leaderWaitTimeout.looked(GROUP, false));
            assertTrue(leaderWaitTimeout.mayWait(GROUP));
        }
        assertTrue(leaderWaitTimeout.looked(GROUP, false));
        assertFalse(leaderWaitTimeout.mayWait(GROUP));
        assertTrue(leaderWaitTimeout.mayWait(OTHER));
        assertFalse(leaderWaitTimeout.looked(GROUP, false), "it is told once");

        nowNs += 2 * LeaderWaitTimeout.MAX_WAIT_NS;
        leaderWaitTimeout.looked(GROUP, true);
        assertTrue(leaderWaitTimeout.mayWait(GROUP), "for the election after the split");
    }

    @Test
    void aNodeThatHasStoodStillIsNotCutOff() {
        for (int i = 0; i < 2 * LeaderWaitTimeout.LOOKS; i++) {
            assertFalse(leaderWaitTimeout.looked(GROUP, i % 2 == 0));
            assertTrue(leaderWaitTimeout.mayWait(GROUP));
        }
    }
}
