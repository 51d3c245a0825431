package dev.rondo.server.slab;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The slabs for records of one size. New records go to the fullest slabs, and compaction drains the emptiest. An empty
 * slab returns to the pool at once. Thread-safe.
 */
final class SizeClass {
    final int index;
    final int recordBytes;
    /** The number of places in a slab. */
    final int places;

    private final SlabPool pool;
    private final AtomicInteger surplusOfAll;
    private final SlabsByFullness open = new SlabsByFullness();
    private long freePlaces;
    private int draining;
    private int turn;
    private volatile int surplus;

    SizeClass(int index, SlabPool pool, AtomicInteger surplusOfAll) {
        this.index = index;
        this.recordBytes = RecordSizes.bytesOf(index);
        this.places = Slab.USABLE_BYTES / recordBytes;
        this.pool = pool;
        this.surplusOfAll = surplusOfAll;
    }

    /** The number of slabs that compaction could free. */
    int surplus() {
        return surplus;
    }

    /** Takes a free place. */
    synchronized long take() {
        Slab slab = open.fullest();
        if (slab == null) {
            slab = pool.take(this);
            freePlaces += places;
        }
        long handle = slab.take();
        freePlaces--;
        boolean isFull = slab.takenCount() == places;
        open.put(slab, isFull ? SlabsByFullness.UNLISTED : Math.max(slab.level, levelOf(slab)));
        countSurplus();
        return handle;
    }

    /** Takes up to {@code most} places and returns their number. Only the first may need another slab. */
    synchronized int take(long[] handles, int most) {
        int count = 0;
        do {
            handles[count++] = take();
        } while (count < most && open.fullest() != null);
        return count;
    }

    synchronized void giveBack(long handle) {
        Slab slab = pool.slabInUse(handle);
        slab.giveBack(handle);
        freePlaces++;
        if (!slab.isDraining) {
            listOrRelease(slab, levelOf(slab));
        }
        countSurplus();
    }

    synchronized void giveBack(long[] handles, int from, int to) {
        for (int i = from; i < to; i++) {
            giveBack(handles[i]);
        }
    }

    /** Chooses a slab to drain; null if the others have no room for its records. {@link #endDraining} must follow. */
    synchronized @Nullable Slab beginDraining() {
        Slab slab = surplus > 0 ? open.emptiest(turn++) : null;
        if (slab != null) {
            open.put(slab, SlabsByFullness.UNLISTED);
            slab.isDraining = true;
            draining++;
            countSurplus();
        }
        return slab;
    }

    /** Returns whether the slab is empty. If not, it has records that can't move, so it is the next to be filled. */
    synchronized boolean endDraining(Slab slab) {
        slab.isDraining = false;
        draining--;
        listOrRelease(slab, SlabsByFullness.LEVELS - 1);
        countSurplus();
        return slab.takenCount() == 0;
    }

    private void listOrRelease(Slab slab, int level) {
        if (slab.takenCount() > 0) {
            open.put(slab, level);
        } else {
            open.put(slab, SlabsByFullness.UNLISTED);
            freePlaces -= places;
            pool.giveBack(slab);
        }
    }

    private int levelOf(Slab slab) {
        return slab.takenCount() * SlabsByFullness.LEVELS / places;
    }

    private void countSurplus() {
        int now = (int) Math.max(0, freePlaces / places - draining);
        if (now != surplus) {
            surplusOfAll.addAndGet(now - surplus);
            surplus = now;
        }
    }
}
