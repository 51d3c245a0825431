package dev.rondo.compat.checks.scenario;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TallyTest {
    @Test
    void aClientWithHardlyAnyConclusiveRoundsHasNotDoneEnough() {
        assertFalse(tally().isEnough());
        assertFalse(tally(1, 1).isEnough());
    }

    @Test
    void aClientThatGetsOnlyErrorsAfterAGoodStartHasNotDoneEnough() {
        assertFalse(tally(100, 0, 0, 0).isEnough());
    }

    @Test
    void manyFailedRoundsDoNotCountAgainstAClient() {
        assertTrue(tally(3, 0, 2, 1).isEnough());
    }

    private static Tally tally(int... conclusiveInEachCheck) {
        Tally tally = new Tally(false);
        for (int conclusive : conclusiveInEachCheck) {
            IntStream.range(0, 1000).forEach(i -> tally.add(i < conclusive));
            tally.addCheck();
        }
        return tally;
    }
}
