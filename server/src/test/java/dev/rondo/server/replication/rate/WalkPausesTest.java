package dev.rondo.server.replication.rate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class WalkPausesTest {
    private long nowNs;
    private long lateNs;
    private int pauses;
    private boolean mayPause = true;
    private final WalkPauses walks = new WalkPauses(() -> mayPause, () -> nowNs, ns -> {
        nowNs += ns + lateNs;
        pauses++;
    });

    /** Returns how long the walk takes. */
    private long walk(int steps, long stepNs) {
        long beganNs = nowNs;
        Runnable pause = walks.begin();
        for (int i = 0; i < steps; i++) {
            nowNs += stepNs;
            pause.run();
        }
        return nowNs - beganNs;
    }

    @Test
    void aWalkPausesAfterEachSliceOfWork() {
        walk(30, WalkPauses.SLICE_NS / 3);
        assertEquals(10, pauses);
    }

    @Test
    void aWalkInAHurryDoesNotPause() {
        mayPause = false;
        walk(30, WalkPauses.SLICE_NS);
        assertEquals(0, pauses);
    }

    @Test
    void pausesDelayAWalkOnlyALittleEvenIfTheThreadWakesLate() {
        lateNs = 5_000_000;
        for (int walk = 0; walk < 2; walk++) {
            pauses = 0;
            long delayNs = walk(256, WalkPauses.SLICE_NS) - 256 * WalkPauses.SLICE_NS;
            assertTrue(pauses > 0 && delayNs < WalkPauses.MAX_WALK_NS + lateNs, pauses + " pauses, " + delayNs + " ns");
        }
    }
}
