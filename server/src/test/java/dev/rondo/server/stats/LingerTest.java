package dev.rondo.server.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LingerTest {
    private static final long MS = 1_000_000;
    private static final long USUAL_NS = 3 * MS;

    private final Linger linger = new Linger(USUAL_NS);

    private void sleep(int times, long lateNs) {
        for (int i = 0; i < times; i++) {
            linger.woke(lateNs);
        }
    }

    @Test
    void onAnIdleMachineItIsTheUsualTime() {
        sleep(100, Linger.TOLERANCE_NS);
        assertEquals(USUAL_NS, linger.ns());
    }

    @Test
    void theLaterTheThreadWakesUpTheLongerItCollectsUpToALimit() {
        sleep(100, MS / 2);
        assertTrue(linger.ns() > 2 * USUAL_NS && linger.ns() < 3 * USUAL_NS, linger.ns() + " ns");
        sleep(100, 50 * MS);
        assertEquals(Linger.MAX_FACTOR * USUAL_NS, linger.ns());
    }

    @Test
    void aLongPauseOfTheProcessIsSoonForgotten() {
        sleep(1, 10_000 * MS);
        sleep(20, 0);
        assertTrue(linger.ns() < USUAL_NS + MS / 2, linger.ns() + " ns");
    }

    @Test
    void aSleepThatIsCutShortChangesNothing() {
        sleep(100, MS / 2);
        long before = linger.ns();
        sleep(100, -MS);
        assertEquals(before, linger.ns());
    }
}
