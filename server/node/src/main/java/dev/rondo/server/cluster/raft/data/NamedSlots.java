package dev.rondo.server.cluster.raft.data;

import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.StoredKey;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Repair knows a key by its name, which stands for that name in all databases. So SWAPDB and MOVE can't confuse it. */
final class NamedSlots {
    private NamedSlots() {}

    /** Locks the slots of the names in all databases, and passes these databases to the action. */
    static void locked(Databases databases, Collection<Key> names, Consumer<List<Keyspace>> action) {
        databases.withAll(all -> {
            SlotLocks locks = new SlotLocks();
            all.forEach(keyspace -> names.forEach(name -> locks.add(keyspace.slotOf(name.bytes()))));
            locks.lock();
            try {
                action.accept(all);
            } finally {
                locks.unlock();
            }
        });
    }

    /** Visits the entry of a name in each database that has it, under the locks of all its slots. */
    static void forEachEntry(Databases databases, Key name, BiConsumer<Slot, Entry> visitor) {
        locked(databases, List.of(name), all -> {
            for (Keyspace keyspace : all) {
                Slot slot = keyspace.slotOf(name.bytes());
                Entry entry = slot.find(StoredKey.of(0, name.bytes()));
                if (entry != null) {
                    visitor.accept(slot, entry);
                }
            }
        });
    }
}
