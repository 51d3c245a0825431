package dev.rondo.server.slab;

/**
 * A few free places of each size class, usually for one thread. It takes and returns them in batches, so threads seldom
 * meet at the lock of a class. A write that evicts a key of its own size needs no other lock. Thread-safe.
 */
final class Stripe {
    private static final int MAX_CACHED_BYTES = 16 << 10;
    private static final int MAX_CACHED_PLACES = 32;

    private final long[][] cached = new long[RecordSizes.count()][];
    private final int[] counts = new int[RecordSizes.count()];
    private long liveBytes; // allocated minus freed here, so it can be negative
    private boolean isUsed; // since the last flush of all classes

    /** Keeps the locks of two stripes out of one cache line. */
    @SuppressWarnings({"unused", "MultiVariableDeclaration"})
    private long pad1, pad2, pad3, pad4, pad5, pad6, pad7, pad8;

    synchronized long allocate(SizeClass sizeClass) {
        long[] handles = cacheOf(sizeClass);
        if (counts[sizeClass.index] == 0) {
            counts[sizeClass.index] = sizeClass.take(handles, handles.length / 2);
        }
        liveBytes += sizeClass.recordBytes;
        return handles[--counts[sizeClass.index]];
    }

    synchronized void free(Slab slab, long handle) {
        SizeClass sizeClass = slab.sizeClass;
        long[] handles = cacheOf(sizeClass);
        if (counts[sizeClass.index] == handles.length) {
            keepOnly(sizeClass, handles.length / 2);
        }
        handles[counts[sizeClass.index]++] = handle;
        liveBytes -= sizeClass.recordBytes;
        if (slab.isDraining) { // compaction sets this before it flushes the stripes, so no place stays behind
            keepOnly(sizeClass, counts[sizeClass.index] - 1);
        }
    }

    synchronized void flush(SizeClass sizeClass) {
        keepOnly(sizeClass, 0);
    }

    synchronized void flushAll(SizeClass[] classes) {
        if (isUsed) {
            for (SizeClass sizeClass : classes) {
                keepOnly(sizeClass, 0);
            }
            isUsed = false;
        }
    }

    synchronized long liveBytes() {
        return liveBytes;
    }

    private void keepOnly(SizeClass sizeClass, int count) {
        int before = counts[sizeClass.index];
        if (before > count) {
            counts[sizeClass.index] = count; // first, so that no failure leaves a place in two hands
            sizeClass.giveBack(cached[sizeClass.index], count, before);
        }
    }

    private long[] cacheOf(SizeClass sizeClass) {
        isUsed = true;
        if (cached[sizeClass.index] == null) {
            int places = Math.min(MAX_CACHED_PLACES, MAX_CACHED_BYTES / sizeClass.recordBytes);
            cached[sizeClass.index] = new long[Math.max(2, places)];
        }
        return cached[sizeClass.index];
    }
}
