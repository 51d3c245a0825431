package dev.rondo.server.keyspace;

import dev.rondo.server.slab.Compactor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The background task that turns the space of removed keys into free heap. It frees flushed keys, compacts sparse
 * slabs, and leaves idle slabs and chunks to the garbage collector. Confined to one thread.
 */
public final class Reclaimer {
    /** Empty slabs and chunks are idle if nobody has needed them for this time. */
    static final long IDLE_NS = TimeUnit.SECONDS.toNanos(2);
    /** For tests: records move all the time, also without a need. */
    private static final boolean MOVES_RECORDS = Boolean.getBoolean("rondo.move-records");

    private final NodeMemory memory;
    private final Compactor compactor;
    private final LongSupplier nanoTime;
    private long releasedAtNs;
    private long releasedWithBytes; // the size of the data then
    private boolean isPurging;
    private int attempts; // that the present pass of compaction has left

    public Reclaimer(NodeMemory memory, LongSupplier nanoTime) {
        this.memory = memory;
        this.compactor = memory.allocator().slabs().compactor();
        this.nanoTime = nanoTime;
        this.releasedAtNs = nanoTime.getAsLong();
    }

    /** Works for about this time at most. Must be called several times a second. */
    public void run(long budgetNs) {
        long nowNs = nanoTime.getAsLong();
        memory.allocator().lazyFree().run(budgetNs);
        if (memory.allocator().lazyFree().pendingKeys() == 0) { // flushed records can't move, so they must go first
            compact(nowNs + budgetNs);
        }
        if (nowNs - releasedAtNs >= IDLE_NS) {
            releasedAtNs = nowNs;
            releaseIdle();
        }
        if (MOVES_RECORDS) {
            compactor.moveAll();
        }
    }

    /** A pass has one attempt for each slab that it could free. So it ends even if no record can move. */
    private void compact(long untilNs) {
        if (attempts == 0) {
            isPurging = compactor.takeRequest();
            attempts = isPurging || compactor.isDue() ? compactor.surplus() : 0;
        }
        while (attempts > 0 && nanoTime.getAsLong() - untilNs < 0) {
            compactor.freeSlab();
            attempts--;
        }
        if (isPurging && attempts == 0) {
            memory.allocator().slabs().releaseEmpty();
            memory.allocator().chunks().clear();
            memory.allocator().requestPurge();
        }
    }

    private void releaseIdle() {
        memory.allocator().slabs().releaseIdle();
        long dataBytes = memory.usage().dataBytes();
        if (dataBytes == releasedWithBytes) {
            memory.allocator().chunks().clear();
        }
        releasedWithBytes = dataBytes;
    }
}
