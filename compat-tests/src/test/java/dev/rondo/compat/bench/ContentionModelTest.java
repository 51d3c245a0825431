package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ContentionModelTest {
    private static final double EXACT = 1e-9;

    @Test
    void loopsThatShareNothingAddUp() {
        assertEquals(16, new ContentionModel(500, 0, 0, 0).speedUp(16), EXACT);
    }

    @Test
    void twoLoopsHaveTheResultOfTheMachineRepairModel() {
        // The shared part is idle with the probability 1 / (1 + 2r + 2r^2), where r = 100 / 400.
        double busy = 1 - 1 / (1 + 0.5 + 0.125);
        assertEquals(busy / 100 * 400, new ContentionModel(400, 100, 0, 0).speedUp(2), EXACT);
    }

    @Test
    void manyLoopsAreLimitedByWhatTheyShare() {
        assertEquals(5, new ContentionModel(500, 100, 0, 0).speedUp(64), EXACT);
    }

    @Test
    void anotherThreadCanBeTheLimit() {
        assertEquals(2.5, new ContentionModel(500, 0, 0, 200).speedUp(16), EXACT);
        assertEquals(1, new ContentionModel(500, 0, 0, 900).speedUp(16), EXACT);
    }

    @Test
    void parallelTimeSlowsEachLoopDownButIsNoLimit() {
        assertEquals(32, new ContentionModel(500, 0, 500, 0).speedUp(64), EXACT);
    }
}
