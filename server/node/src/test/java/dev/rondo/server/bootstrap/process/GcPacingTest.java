package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class GcPacingTest {
    private static long budgetMb(long maxMb, long usedMb, long heapMb) {
        return GcPacing.budgetBytes(maxMb << 20, usedMb << 20, heapMb << 20) >> 20;
    }

    @Test
    void theBudgetFollowsMaxmemoryAndNotTheHeap() {
        assertEquals(75, budgetMb(600, 600, 2000));
        assertEquals(75, budgetMb(600, 600, 200_000));
        assertEquals(750, budgetMb(6000, 6000, 200_000));
        assertEquals(48, budgetMb(1, 1, 2000));
    }

    @Test
    void aNodeWithLittleDataStaysSmall() {
        assertEquals(512, budgetMb(0, 10, 200_000));
        assertEquals(512, budgetMb(100_000, 10, 200_000));
    }

    @Test
    void aFullerHeapIsCollectedSooner() {
        assertEquals(100, budgetMb(0, 624, 1024));
        assertEquals(32, budgetMb(0, 1100, 1024));
    }
}
