package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatienceTest {
    private static final int GROUP = 3;
    private static final int OTHER = 4;

    private long nowNs;
    private final Patience patience = new Patience(() -> nowNs);

    /** The clock can start anywhere, so its first value may be one that has another meaning. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, -1, -1_500_000_000L, Long.MAX_VALUE - 7})
    void theTimeBeginsWithTheFirstRequest(long startNs) {
        nowNs = startNs;
        assertFalse(patience.hasEnded(), "nobody waits");
        assertTrue(patience.mayWait(GROUP));
        nowNs += Patience.PATIENCE_NS - 10;
        assertTrue(patience.mayWait(GROUP));
        assertFalse(patience.hasEnded());
        nowNs += 20;
        assertFalse(patience.mayWait(GROUP));
        assertTrue(patience.mayWait(OTHER), "groups do not depend on each other");
    }

    @Test
    void theEndIsToldOnce() {
        patience.mayWait(GROUP);
        patience.mayWait(OTHER);
        nowNs += 2 * Patience.PATIENCE_NS;
        assertTrue(patience.hasEnded());
        assertFalse(patience.hasEnded());
        assertFalse(patience.mayWait(GROUP));
        assertFalse(patience.mayWait(OTHER));
        nowNs += 2 * Patience.PATIENCE_NS;
        assertFalse(patience.hasEnded());
        assertFalse(patience.mayWait(GROUP), "until there is a leader");
    }

    @Test
    void aLeaderGivesTheNextRequestsNewTime() {
        patience.mayWait(GROUP);
        nowNs += 2 * Patience.PATIENCE_NS;
        assertTrue(patience.hasEnded());
        patience.leaderFound(GROUP);
        assertTrue(patience.mayWait(GROUP));
        nowNs += Patience.PATIENCE_NS / 2;
        assertTrue(patience.mayWait(GROUP));
        assertFalse(patience.hasEnded());
    }

    @Test
    void nobodyWaitsWhileTheNodeIsCutOff() {
        assertTrue(patience.mayWait(GROUP));
        for (int i = 1; i < Patience.LOOKS; i++) {
            assertFalse(patience.looked(GROUP, false));
            assertTrue(patience.mayWait(GROUP));
        }
        assertTrue(patience.looked(GROUP, false));
        assertFalse(patience.mayWait(GROUP));
        assertTrue(patience.mayWait(OTHER));
        assertFalse(patience.looked(GROUP, false), "it is told once");

        nowNs += 2 * Patience.PATIENCE_NS;
        patience.looked(GROUP, true);
        assertTrue(patience.mayWait(GROUP), "for the election after the split");
    }

    @Test
    void aNodeThatHasStoodStillIsNotCutOff() {
        for (int i = 0; i < 2 * Patience.LOOKS; i++) {
            assertFalse(patience.looked(GROUP, i % 2 == 0));
            assertTrue(patience.mayWait(GROUP));
        }
    }
}
