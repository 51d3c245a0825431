package dev.rondo.server.keyspace;

import dev.rondo.server.slab.Mover;
import dev.rondo.server.slab.Slabs;
import java.util.List;
import java.util.function.Supplier;

/**
 * Moves the records of keys for compaction. A record names the index of its slot, so the mover asks that slot of each
 * database. It never waits for a lock. Thread-safe.
 */
record RecordMover(Slabs slabs, Supplier<List<Keyspace>> keyspaces) implements Mover {
    @Override
    public boolean tryMove(long handle) {
        // Without the lock, these bytes can be anything. They count only if a table has the handle.
        int index = slabs.owner(handle);
        byte[] slab = slabs.array(handle);
        if (index < 0 || index >= KeySlot.SLOTS || Slabs.offset(handle) > slab.length - RecordLayout.HEADER_BYTES) {
            return false;
        }
        int hash = RecordLayout.hash(slab, Slabs.offset(handle));
        for (Keyspace keyspace : keyspaces.get()) {
            if (tryMove(keyspace.slot(index), hash, handle)) {
                return true;
            }
        }
        return false;
    }

    private static boolean tryMove(Slot slot, int hash, long handle) {
        if (slot.size() == 0 || slot.isLockedByMe() || !slot.tryLock()) {
            return false;
        }
        try {
            return slot.records().relocate(hash, handle);
        } finally {
            slot.unlock();
        }
    }
}
