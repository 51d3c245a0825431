package dev.rondo.server.replication.replica;

import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keys for which an effect failed while their slot was being synced. This is normal if the state of the key has not
 * arrived yet, because the state will include the effect. If the full sync ends and the state has still not arrived, it
 * had arrived before the effect, and the replica is wrong. Every method needs the slot's lock.
 */
final class UnsyncedKeys {
    /** Maximum number of such keys in one slot. With more, the replica counts as wrong at once. */
    private static final int MAX_IN_SLOT = 2048;

    /** Effects can fail on any number of missing keys without a fault, so only so many of these keys are noted. */
    private static final int MAX_MISSING_IN_SLOT = 1024;

    private final Map<Slot, Set<Key>> bySlot = new ConcurrentHashMap<>();

    /** Notes that an effect has failed. Returns false if the slot has too many such keys. */
    boolean add(Slot slot, byte[] key) {
        Set<Key> keys = bySlot.computeIfAbsent(slot, any -> new HashSet<>());
        if (keys.size() < MAX_MISSING_IN_SLOT || slot.find(key) != null) {
            keys.add(new Key(key));
        }
        return keys.size() <= MAX_IN_SLOT;
    }

    /** Notes that the state of a key has arrived. */
    void came(Slot slot, byte[] key) {
        if (!bySlot.isEmpty()) {
            Set<Key> keys = bySlot.get(slot);
            if (keys != null) {
                keys.remove(new Key(key));
            }
        }
    }

    /** Notes that the primary has just flushed a database, so that the old states of its keys will not arrive. */
    void flushed(Slot slot, int database) {
        Set<Key> keys = bySlot.get(slot);
        if (keys != null) {
            keys.removeIf(key -> StoredKey.databaseOf(key.bytes()) == database && slot.find(key.bytes()) == null);
        }
    }

    /** Forgets the keys of a slot when its full sync ends or begins again. Returns true if there were none left. */
    boolean clear(Slot slot) {
        Set<Key> keys = bySlot.remove(slot);
        return keys == null || keys.isEmpty();
    }
}
