package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Each window has 500 reads, so the loop makes 15 reads in {@link Moderation#MIN_CYCLE_NS}. */
class ModerationTest {
    private static final int READS = 500;
    private static final long SHORT_ROUND_NS = 20_000;

    private final Moderation moderation = new Moderation();
    private final int[] lastReads = new int[100];

    private void read(int client) {
        lastReads[client] = moderation.read(lastReads[client]);
    }

    /** Two windows, because the first one only measures the rate. */
    private void clientsTakeTurns(int clients, double load) {
        for (int window = 0; window < 2; window++) {
            for (int i = 0; i < READS; i++) {
                read(i % clients);
            }
            moderation.windowEnded(LoopLoad.WINDOW_NS, load);
        }
    }

    private boolean napsAfterRound(long busyNs) {
        read(0);
        return moderation.roundEnded(busyNs);
    }

    @Test
    void aBusyLoopWithManyClientsNapsOnlyAfterShortRoundsWithInput() {
        clientsTakeTurns(50, 0.7);

        assertTrue(napsAfterRound(SHORT_ROUND_NS));
        assertFalse(moderation.roundEnded(SHORT_ROUND_NS));
        assertFalse(napsAfterRound(Moderation.LONG_ROUND_NS));
    }

    @Test
    void fewClientsAreAnsweredAtOnce() {
        clientsTakeTurns(10, 0.9);

        assertFalse(napsAfterRound(SHORT_ROUND_NS));
    }

    @Test
    void oneFastClientAmongManyEndsTheNaps() {
        clientsTakeTurns(50, 0.7);
        for (int i = 0; i < READS; i++) {
            read(i % 8 == 0 ? 99 : i % 50);
        }
        moderation.windowEnded(LoopLoad.WINDOW_NS, 0.7);

        assertFalse(napsAfterRound(SHORT_ROUND_NS));
    }

    @Test
    void napsBeginAtAHigherLoadThanTheyEnd() {
        clientsTakeTurns(50, 0.5);
        assertFalse(napsAfterRound(SHORT_ROUND_NS));

        clientsTakeTurns(50, 0.7);
        clientsTakeTurns(50, 0.5);
        assertTrue(napsAfterRound(SHORT_ROUND_NS));

        clientsTakeTurns(50, 0.4);
        assertFalse(napsAfterRound(SHORT_ROUND_NS));
    }
}
