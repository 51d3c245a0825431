package dev.rondo.server.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class BreaksTest {
    private static final long STEP_NS = Breaks.WORK_NS / 10;
    private static final int STEPS = 1000;

    private long nowNs;

    /** The time that some work takes while a request comes every {@code betweenRequestsNs} nanoseconds. */
    private long durationNs(long betweenRequestsNs) {
        Breaks breaks = new Breaks(() -> nowNs / betweenRequestsNs, () -> nowNs, ns -> nowNs += ns);
        for (int i = 0; i < STEPS; i++) {
            nowNs += STEP_NS;
            breaks.mayPause();
        }
        return nowNs;
    }

    @Test
    void busyClientsGetFourFifthsOfTheTime() {
        assertEquals(5 * STEPS * STEP_NS, durationNs(Breaks.BUSY_NS / 2));
    }

    @Test
    void fewRequestsDoNotSlowTheWorkDown() {
        assertEquals(STEPS * STEP_NS, durationNs(2 * Breaks.BUSY_NS));
    }
}
