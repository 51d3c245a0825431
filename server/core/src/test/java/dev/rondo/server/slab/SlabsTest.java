package dev.rondo.server.slab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SlabsTest {
    private final Slabs slabs = new Slabs();

    @Test
    void everyLengthHasAClassThatWastesLittle() {
        for (int length = 24; length <= Slabs.MAX_LENGTH; length++) {
            int capacity = Slabs.capacityFor(length);
            assertTrue(capacity - length >= 0
                    && capacity - length <= 8 + length / (length < 2000 ? 16 : length < 8000 ? 7 : 3));
            assertEquals(capacity, Slabs.capacityFor(capacity));
            assertTrue(Slab.BYTES % Slabs.footprint(length) <= Slab.BYTES / 64);
        }
        assertThrows(IllegalArgumentException.class, () -> slabs.allocate(Slabs.MAX_LENGTH + 1, 0));
        assertThrows(IllegalArgumentException.class, () -> slabs.allocate(-1, 0));
    }

    @Test
    void fewRecordsTakeFewSlabs() {
        assertEquals(0, slabs.residentBytes());
        for (int sizeClass = 0; sizeClass < RecordSizes.count(); sizeClass++) {
            slabs.allocate(RecordSizes.bytesOf(sizeClass) - Slab.HEADER_BYTES, 0);
        }
        assertEquals((long) RecordSizes.count() * Slab.BYTES, slabs.residentBytes());
        assertTrue(slabs.residentBytes() < 7 << 20, slabs.residentBytes() + " bytes");
    }

    @Test
    void freedRecordIsPoisonedAndItsPlaceIsUsedAgain() {
        long handle = slabs.allocate(100, 0);
        slabs.free(handle);

        assertEquals(Slabs.POISON, slabs.array(handle)[Slabs.offset(handle) + 99]);
        assertThrows(IllegalStateException.class, () -> slabs.free(handle));
        assertThrows(IllegalStateException.class, () -> slabs.move(handle));
        assertEquals(handle, slabs.allocate(100, 0));
    }

    @Test
    void emptySlabServesAnotherClassAndItsDataCannotForgeARecord() {
        long small = slabs.allocate(100, 0);
        byte[] array = slabs.array(small);
        slabs.free(small);
        slabs.releaseIdle();

        long large = slabs.allocate(Slabs.MAX_LENGTH, 0);
        Slab.setOwner(array, small, 0);

        assertSame(array, slabs.array(large));
        assertThrows(IllegalStateException.class, () -> slabs.free(small));
    }

    @Test
    void emptySlabsAreKeptUpToALimitAndOnlyWhileNeeded() {
        long[] handles = new long[1000];
        Arrays.setAll(handles, i -> slabs.allocate(Slabs.MAX_LENGTH, 0));
        Arrays.stream(handles).forEach(slabs::free);

        slabs.releaseIdle();
        assertEquals(4 << 20, slabs.residentBytes());
        slabs.free(slabs.allocate(10, 0));
        slabs.releaseIdle();
        assertEquals(Slab.BYTES, slabs.residentBytes());
        slabs.releaseIdle();
        assertEquals(0, slabs.residentBytes());
        assertEquals(Slab.ARRAY_LENGTH, slabs.array(handles[999]).length);
    }

    @Test
    void randomHistoryAgreesWithTheModel() {
        SplittableRandom random = new SplittableRandom(3);
        Owner keys = new Owner(slabs, 5);
        Owner others = new Owner(slabs, 6);
        slabs.moveWith(handle -> keys.tryMove(handle) || others.tryMove(handle));
        for (int step = 0; step < 1500; step++) {
            Owner owner = random.nextBoolean() ? keys : others;
            int most = Slabs.MAX_LENGTH >> random.nextInt(8);
            switch (random.nextInt(8)) {
                case 0 -> owner.shrinkTo(random.nextLong(owner.bytes() + 1));
                case 1 -> slabs.releaseIdle();
                case 2, 3, 4 ->
                    assertEquals(
                            slabs.compactor().surplus() > 0, slabs.compactor().freeSlab());
                default -> random.ints(80, most - most / 4, most + 1).forEach(owner::add);
            }
            assertEquals(keys.bytes() + others.bytes(), slabs.liveBytes());
            assertTrue(slabs.liveBytes() <= slabs.activeBytes());
        }
        assertTrue(slabs.compactor().hits() > 0);
        keys.shrinkTo(0);
        others.shrinkTo(0);
        Owner.assertEmpty(slabs);
    }
}
