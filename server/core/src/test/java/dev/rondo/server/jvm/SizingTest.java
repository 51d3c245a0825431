package dev.rondo.server.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SizingTest {
    private static final long MB = 1 << 20;

    @Test
    void aGigabyteHoldsHalfAGigabyte() {
        assertEquals(512 * MB, Sizing.dataIn(Sizing.heapIn(1024 * MB)));
        assertEquals(1024 * MB, Sizing.memoryFor(512 * MB));
    }

    @Test
    void theMemoryThatARefusalNamesIsEnough() {
        for (long bytes = 1; bytes < 1L << 42; bytes += bytes / 7 + 1) {
            assertTrue(Sizing.dataIn(Sizing.heapIn(Sizing.memoryFor(bytes))) >= bytes, bytes + " bytes");
        }
        assertEquals(Long.MAX_VALUE, Sizing.memoryFor(Long.MAX_VALUE));
    }
}
