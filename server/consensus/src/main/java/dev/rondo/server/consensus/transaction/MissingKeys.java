package dev.rondo.server.consensus.transaction;

import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.KeyWatcher;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Gives versions to missing keys that clients of any node watch. A key that is created and deleted again gets another
 * version, so that EXEC notices it. So does a key that is forgotten for lack of room, or that gets another leader: EXEC
 * then fails without need, and the client tries again. Confined to the thread of the transactions.
 */
final class MissingKeys {
    private static final long MAX_BYTES = 4 << 20;
    /** Memory of a watch without the name of its key, here and in the slot. */
    private static final int WATCH_BYTES = 200;

    private static final class Watch implements KeyWatcher {
        long version;
        boolean isTouched = true; // guarded by the lock of the slot

        @Override
        public void keyTouched() {
            isTouched = true;
        }
    }

    private final Keyspace keyspace;
    private final SequencedMap<Key, Watch> watches = new LinkedHashMap<>(16, 0.75f, true); // least recently used first
    private long bytes;

    MissingKeys(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /** The version of a missing key of a locked slot. It is negative, so no existing key has it. */
    long versionOf(Slot slot, byte[] key) {
        Watch watch = watches.computeIfAbsent(new Key(key), any -> {
            bytes += key.length + WATCH_BYTES;
            return new Watch();
        });
        if (watch.isTouched) {
            watch.isTouched = false;
            watch.version = -1 - slot.position().sequence(); // it has grown with every change
            slot.listeners().watch(key, watch);
        }
        return watch.version;
    }

    /** Forgets the oldest keys if there are too many. The caller must not hold the lock of a slot. */
    void trim() {
        while (bytes > MAX_BYTES) {
            Key oldest = watches.firstEntry().getKey();
            bytes -= oldest.bytes().length + WATCH_BYTES;
            Slot slot = keyspace.slotOfStored(oldest.bytes());
            slot.lock();
            try {
                slot.listeners().unwatch(oldest.bytes(), Objects.requireNonNull(watches.remove(oldest)));
            } finally {
                slot.unlock();
            }
        }
    }
}
