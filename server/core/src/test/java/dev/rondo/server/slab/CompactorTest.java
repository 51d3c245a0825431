package dev.rondo.server.slab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CompactorTest {
    private static final long LIMIT_BYTES = 16 << 20;

    private final Slabs slabs = new Slabs();
    private final Compactor compactor = slabs.compactor();
    private final Owner records = new Owner(slabs, 0);

    CompactorTest() {
        slabs.moveWith(records);
    }

    @Test
    void writersAloneKeepAFullCacheWithShiftingSizesNearItsLimit() {
        long peakBytes = 0;
        for (int length : new int[] {300, 8000, 1000, 3000, 500}) {
            for (long written = 0; written < LIMIT_BYTES; written += length) {
                records.shrinkTo(LIMIT_BYTES);
                slabs.keepPace(0);
                records.add(length);
                peakBytes = Math.max(peakBytes, slabs.residentBytes());
            }
        }
        assertTrue(peakBytes < LIMIT_BYTES * 104 / 100 + (3 << 19), peakBytes + " bytes");
        records.shrinkTo(0);
        Owner.assertEmpty(slabs);
    }

    @Test
    void writerHelpsInProportionToItsWrite() {
        fill();
        slabs.keepPace(0);
        records.shrinkTo(LIMIT_BYTES / 2);
        int surplus = compactor.surplus();

        slabs.keepPace(100);
        assertEquals(surplus, compactor.surplus());
        slabs.keepPace(10 * Slab.BYTES);
        assertTrue(surplus - compactor.surplus() >= 19 && surplus - compactor.surplus() <= 21);
    }

    @Test
    void slabsWithBusyRecordsAreFilledAndTheOthersFreed() {
        for (int i = 0; i < 3000; i++) {
            records.add(2000);
            if (i % 150 == 0) {
                slabs.allocate(2000, 1);
            }
        }
        records.shrinkTo(records.bytes() / 4);

        for (int attempts = 2 * compactor.surplus(); attempts > 0; attempts--) {
            compactor.freeSlab();
        }

        assertEquals(0, compactor.surplus());
        assertTrue(compactor.misses() > 0);
        records.shrinkTo(0);
    }

    @Test
    void ownerThatRefusesOrFailsStopsNoWriterAndLosesNoSlab() {
        fill();
        records.shrinkTo(LIMIT_BYTES / 2);

        slabs.moveWith(handle -> false);
        slabs.keepPace(LIMIT_BYTES);
        slabs.moveWith(handle -> {
            throw new IllegalStateException();
        });
        assertThrows(IllegalStateException.class, compactor::freeSlab);

        records.shrinkTo(0);
        Owner.assertEmpty(slabs);
    }

    @Test
    void recordsKeepTheirBytesWhileThreadsWriteSweepAndCompact() {
        List<Owner> owners = IntStream.range(0, 8)
                .mapToObj(number -> new Owner(slabs, number))
                .toList();
        slabs.moveWith(handle ->
                owners.get(Math.floorMod(slabs.owner(handle), owners.size())).tryMove(handle));

        IntStream.range(0, 4)
                .mapToObj(
                        seed -> CompletableFuture.runAsync(() -> churn(owners, seed), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertTrue(compactor.hits() > 0);
        owners.forEach(owner -> owner.shrinkTo(0));
        Owner.assertEmpty(slabs);
    }

    private void churn(List<Owner> owners, int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < Integer.getInteger("rondo.slab-steps", 15_000); step++) {
            Owner owner = owners.get(random.nextInt(owners.size()));
            owner.lock.lock();
            try {
                owner.add(Slabs.MAX_LENGTH >> (step / 500 % 6));
                owner.shrinkTo(256 << 10);
            } finally {
                owner.lock.unlock();
            }
            compactor.freeSlab();
            if (step % 1000 == 0) {
                slabs.releaseIdle();
            }
        }
    }

    private void fill() {
        while (records.bytes() < LIMIT_BYTES) {
            records.add(2000);
        }
    }
}
