package dev.rondo.server.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class EstimatedSumTest {
    private static final int STEP = 100;

    private final EstimatedSum sum = new EstimatedSum(STEP);

    private void addOnNewThread(long amount) throws InterruptedException {
        Thread thread = new Thread(() -> sum.add(amount));
        thread.start();
        thread.join();
    }

    @Test
    void theEstimateChangesOnlyAfterAWholeStep() {
        for (int i = 0; i < 10; i++) {
            sum.add(60);
            sum.add(-60);
        }
        sum.add(60);
        assertEquals(60, sum.exact());
        assertEquals(0, sum.estimate());
        sum.add(60);
        assertEquals(120, sum.estimate());
        sum.add(-110);
        assertEquals(10, sum.estimate());
    }

    @Test
    void theUpperBoundCoversSmallChangesOfManyThreads() throws InterruptedException {
        for (int i = 0; i < 64; i++) {
            addOnNewThread(STEP - 1);
        }
        assertEquals(0, sum.estimate());
        assertTrue(sum.atMost() >= sum.exact());
    }

    @Test
    void theNextEstimateIncludesTheChangesOfThreadsThatHaveEnded() throws InterruptedException {
        addOnNewThread(7);
        sum.add(STEP);
        assertEquals(STEP + 7, sum.estimate());
    }
}
