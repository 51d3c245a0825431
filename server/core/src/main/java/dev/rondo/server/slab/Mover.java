package dev.rondo.server.slab;

/** The owner of records, as compaction sees it. */
@FunctionalInterface
public interface Mover {
    /**
     * Replaces a handle by the result of {@link Slabs#move}, unless the record is in use. Any thread may call this,
     * with no lock of the allocator held. The handle may be stale, so the owner must first check that it has it.
     *
     * @return whether the record has moved
     */
    boolean tryMove(long handle);
}
