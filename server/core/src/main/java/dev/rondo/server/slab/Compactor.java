package dev.rondo.server.slab;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Frees sparse slabs: it asks the owners of their records to move them into the gaps of other slabs. So it copies less
 * than one byte for each byte that it frees. Several threads may compact at once.
 *
 * <p>The <em>surplus</em> is the number of slabs that would be empty if the records of each size had no gaps.
 */
public final class Compactor {
    /** A surplus of up to 1 MB is not worth any work. */
    private static final int IGNORED_SLABS = 16;
    /** Beyond that, the background task works while the surplus is above the slabs in use divided by this. */
    private static final int DUE_DIVISOR = 64;
    /** The same for the help of writers. */
    private static final int BEHIND_DIVISOR = 32;
    /** Writers free this many times what they take, so compaction catches up. */
    private static final int PACE = 2;
    /** A writer gives up after this many slabs in a row with records that can't move. */
    private static final int MAX_FAILURES = 8;

    private final SlabPool pool;
    private final SizeClass[] classes;
    private final Stripe[] stripes;
    private final AtomicInteger surplus;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicLong announcedBytes = new AtomicLong();
    private final AtomicLong settledSlabs = new AtomicLong(); // SlabPool.taken at the last help
    private final AtomicBoolean isRequested = new AtomicBoolean();
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private volatile Mover owners = handle -> false;

    Compactor(SlabPool pool, SizeClass[] classes, Stripe[] stripes, AtomicInteger surplus) {
        this.pool = pool;
        this.classes = classes;
        this.stripes = stripes;
        this.surplus = surplus;
    }

    void moveWith(Mover mover) {
        owners = mover;
    }

    /** The number of slabs that compaction could free. */
    public int surplus() {
        return surplus.get();
    }

    /** Whether there is work for a background task. */
    public boolean isDue() {
        return surplus.get() > IGNORED_SLABS + pool.active() / DUE_DIVISOR;
    }

    /** Asks the background task to free the whole surplus, however small. */
    public void request() {
        isRequested.set(true);
    }

    /** Whether {@link #request} was called since the last call of this method. */
    public boolean takeRequest() {
        return isRequested.getAndSet(false);
    }

    /** Whether writers must help. */
    public boolean isBehind() {
        return surplus.get() > IGNORED_SLABS + pool.active() / BEHIND_DIVISOR;
    }

    /** See {@link Slabs#keepPace}. */
    void keepPace(long bytes) {
        long taken = pool.taken();
        long newSlabs = taken == settledSlabs.get() ? 0 : taken - settledSlabs.getAndAccumulate(taken, Math::max);
        if (!isBehind()) {
            return;
        }
        long before = announcedBytes.getAndAdd(bytes);
        long owed = PACE * Math.max(newSlabs, (before + bytes) / Slab.BYTES - before / Slab.BYTES);
        int failures = 0;
        while (owed > 0 && failures < MAX_FAILURES && isBehind()) {
            if (freeSlab()) {
                owed--;
                failures = 0;
            } else {
                failures++;
            }
        }
    }

    /** Tries to free one slab. Fails if there is no surplus, or if a record can't move now. */
    public boolean freeSlab() {
        Slab slab = choose();
        if (slab == null) {
            return false;
        }
        boolean isEmpty;
        try {
            for (Stripe stripe : stripes) {
                stripe.flush(slab.sizeClass);
            }
            moveRecords(slab);
        } catch (OutOfMemoryError e) {
            misses.increment(); // others have taken the gaps meanwhile; the write that helps here must not fail
        } finally {
            isEmpty = slab.sizeClass.endDraining(slab);
        }
        return isEmpty;
    }

    /** Classes get turns in proportion to their surplus. So one with busy records can't stop the others. */
    private @Nullable Slab choose() {
        int lot = (int)
                (Integer.toUnsignedLong(Integer.reverse(turn.incrementAndGet())) * surplus.get() >>> Integer.SIZE);
        for (SizeClass sizeClass : classes) {
            lot -= sizeClass.surplus();
            if (lot < 0) {
                return sizeClass.beginDraining();
            }
        }
        return null;
    }

    /** An owner is usually busy only for a moment. So this tries again while any record moves. */
    private void moveRecords(Slab slab) {
        int moved;
        int left;
        do {
            moved = 0;
            left = 0;
            for (int place = 0; place < slab.sizeClass.places; place++) {
                long handle = slab.handleAt(place);
                if (Slab.owner(slab.bytes, handle) != Slab.NO_OWNER) {
                    if (owners.tryMove(handle)) {
                        moved++;
                    } else {
                        left++;
                    }
                }
            }
            hits.add(moved);
        } while (moved > 0 && left > 0);
        misses.add(left);
    }

    /** Moves all records that are not in use. For tests of the owners. */
    public void moveAll() {
        for (Slab slab : pool.inUse()) {
            for (int place = 0; place < slab.sizeClass.places; place++) {
                if (slab.hasRecord(slab.handleAt(place)) && owners.tryMove(slab.handleAt(place))) {
                    hits.increment();
                }
            }
        }
    }

    /** The number of records that have moved. */
    public long hits() {
        return hits.sum();
    }

    /** The number of records that could not move, because they were in use. */
    public long misses() {
        return misses.sum();
    }

    public void resetStats() {
        hits.reset();
        misses.reset();
    }
}
