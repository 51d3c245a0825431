package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ObjectSizeTest {
    private static final long REGION_BYTES = 2 << 20;

    @Test
    void aSlabLeavesNoGap() {
        assertEquals(64 << 10, ObjectSize.inRegions(64 << 10, REGION_BYTES));
    }

    /** The data may take two thirds of the heap, so the heap has room for a quarter more. */
    @Test
    void arraysOfAlternatingSizesTakeLittleMoreThanTheyCount() {
        for (long large = 20_000; large < REGION_BYTES; large += 20_000) {
            for (long small = 20_000; small <= large; small += 20_000) {
                long counted = 0;
                long top = 0;
                for (int i = 0; i < 200; i++) {
                    long bytes = i % 2 == 0 ? large : small;
                    long left = REGION_BYTES - top % REGION_BYTES;
                    top += (bytes > left ? left : 0) + bytes;
                    counted += ObjectSize.inRegions(bytes, REGION_BYTES);
                }
                assertTrue(top <= 1.25 * counted, large + " and " + small + ": " + (double) top / counted);
            }
        }
    }
}
