package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Each window has 500 reads, so the loop makes 15 reads in {@link Moderation#MIN_CYCLE_NS}. */
class ModerationTest {
    private static final int READS = 500;
    private static final long SHORT_ROUND_NS = 20_000;

    private final Moderation moderation = new Moderation();
    private final int[] lastReads = new int[100];
    private int readsInRound = 2;

    private void read(int client) {
        lastReads[client] = moderation.read(lastReads[client]);
    }

    /** Lasts until the average is near the load. */
    private void clientsTakeTurns(int clients, double load) {
        windowsWithNaps(clients, load, 25);
    }

    /** Runs some windows, and returns after how many of them the loop was ready to nap. */
    private int windowsWithNaps(int clients, double load, int windows) {
        int withNaps = 0;
        for (int window = 0; window < windows; window++) {
            for (int i = 0; i < READS; i++) {
                read(i % clients);
                if (i % readsInRound == 0) {
                    moderation.roundEnded(SHORT_ROUND_NS);
                }
            }
            moderation.windowEnded(LoopLoad.WINDOW_NS, load);
            withNaps += napsAfterRound(SHORT_ROUND_NS) ? 1 : 0;
        }
        return withNaps;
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
    void requestsThatComeOneByOneAreAnsweredAtOnce() {
        readsInRound = 1;
        clientsTakeTurns(50, 0.7);

        assertFalse(napsAfterRound(SHORT_ROUND_NS));
    }

    @Test
    void fewClientsAreAnsweredAtOnce() {
        clientsTakeTurns(10, 0.9);

        assertFalse(napsAfterRound(SHORT_ROUND_NS));
    }

    @Test
    void aClientThatConnectsForEachRequestIsAnsweredAtOnce() {
        clientsTakeTurns(50, 0.7);
        for (int i = 0; i < READS; i++) {
            moderation.read(moderation.opened());
        }
        moderation.windowEnded(LoopLoad.WINDOW_NS, 0.7);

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
    void aShortBacklogAtHalfOfThePeakStartsNoNaps() {
        clientsTakeTurns(50, 0.45);

        assertEquals(0, windowsWithNaps(50, 1, 2));
    }

    @Test
    void atThePeakOnlySingleWindowsHaveNoNaps() {
        clientsTakeTurns(50, 0.7);

        int cycle = Moderation.MAX_WINDOWS_IN_A_ROW + 1;
        assertEquals(10 * (cycle - 1), windowsWithNaps(50, 0.7, 10 * cycle));
    }

    @Test
    void napsEndSoonAfterTheLoadHasFallenToHalfOfThePeak() {
        clientsTakeTurns(50, 0.7);

        assertTrue(windowsWithNaps(50, 0.5, 100) > 0, "the naps may be the reason for the lower load");
        assertEquals(0, windowsWithNaps(50, 0.5, 100));
    }

    @Test
    void aQuietWindowEndsTheNapsAtOnce() {
        clientsTakeTurns(50, 0.7);

        assertEquals(0, windowsWithNaps(50, 0.1, 1));
    }
}
