package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.slab.Slabs;

/**
 * The figures that Redis has from its allocator, in bytes. Each includes the one before it.
 *
 * @param allocated the memory in use, in slabs or not
 * @param active with the gaps in slabs
 * @param resident with the empty slabs and chunks that are kept for new values
 */
public record AllocatorStats(long allocated, long active, long resident) {
    /** Thread-safe. The cost does not depend on the data. */
    public static AllocatorStats of(MemoryStats stats, NodeMemory memory) {
        Slabs slabs = memory.allocator().slabs();
        long slabBytes = slabs.activeBytes();
        long active = stats.used() + Math.max(0, slabBytes - slabs.liveBytes());
        long emptyBytes = Math.max(0, slabs.residentBytes() - slabBytes);
        return new AllocatorStats(
                stats.used(),
                active,
                active + emptyBytes + memory.allocator().chunks().idleBytes());
    }

    public long gapBytes() {
        return active - allocated;
    }

    public long idleBytes() {
        return resident - active;
    }
}
