package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.slab.Slabs;
import java.util.concurrent.atomic.AtomicBoolean;

/** Where all slots of a node keep their keys and values, and how that space becomes free heap again. Thread-safe. */
public final class Allocator {
    private final MemoryPolicy policy;
    private final Slabs slabs = new Slabs();
    private final LazyFree lazyFree;
    private final ChunkPool chunks = new ChunkPool();
    private final StoredChunks storedChunks = new StoredChunks();
    private final AtomicBoolean wantsPurge = new AtomicBoolean();

    Allocator(NodeRuntime runtime, MemoryPolicy policy) {
        this.policy = policy;
        this.lazyFree = new LazyFree(runtime, slabs);
    }

    /** The space for the records of keys. */
    public Slabs slabs() {
        return slabs;
    }

    public LazyFree lazyFree() {
        return lazyFree;
    }

    /** The free chunks for long strings. */
    public ChunkPool chunks() {
        return chunks;
    }

    public StoredChunks storedChunks() {
        return storedChunks;
    }

    /**
     * Frees all flushed keys now, if their slabs leave no room for so many more bytes of heap. They no longer count as
     * data, but only records can use their space.
     */
    void freeFlushedFor(long bytes) {
        if (lazyFree.pendingKeys() > 0 && !policy.mayFreeLazily(bytes + lazyFree.heldBytes())) {
            lazyFree.run(Long.MAX_VALUE);
            slabs.releaseEmpty();
        }
    }

    /** Asks for a garbage collection, so that free heap goes back to the system. The last step of MEMORY PURGE. */
    public void requestPurge() {
        wantsPurge.set(true);
    }

    /** Whether {@link #requestPurge} was called since the last call of this method. */
    public boolean takePurgeRequest() {
        return wantsPurge.getAndSet(false);
    }
}
