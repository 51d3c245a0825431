package dev.rondo.server.consensus.data;

import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the keys of a group by their names. Repair knows a key only by its name, which stands for that name in all
 * databases. So SWAPDB and MOVE can't confuse it. A name that belongs to another group has no slots here.
 */
record NamedSlots(GroupKeys keys) {

    /** Runs an action with the slots of the names in all databases, under their locks. */
    void locked(Collection<Key> names, Consumer<List<Slot>> action) {
        keys.databases().withAll(all -> {
            SlotLocks locks = new SlotLocks();
            names.stream()
                    .mapToInt(name -> KeySlot.of(name.bytes()))
                    .filter(keys::has)
                    .forEach(index -> all.forEach(keyspace -> locks.add(keyspace.slot(index))));
            locks.lock();
            try {
                action.accept(locks.all());
            } finally {
                locks.unlock();
            }
        });
    }

    /** Visits the entry of a name in each database that has it, under the locks of all its slots. */
    void forEachEntry(Key name, BiConsumer<Slot, Entry> visitor) {
        locked(List.of(name), slots -> {
            for (Slot slot : slots) {
                for (Database database : keys.databases().get(slot.database()).databases()) {
                    Entry entry = slot.find(database.keyOf(name.bytes()));
                    if (entry != null) {
                        visitor.accept(slot, entry);
                    }
                }
            }
        });
    }
}
