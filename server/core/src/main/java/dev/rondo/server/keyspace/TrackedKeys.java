package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.HashTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one slot that clients may have cached, each with its readers: the clients that have read it. When a key
 * changes, its readers are notified and forgotten. Their next read tracks the key again. Guarded by the slot's lock
 * until the slot gives this object up.
 */
final class TrackedKeys {
    /** Maximum number of keys in one message. */
    private static final int KEYS_PER_MESSAGE = 512;
    /** Maximum number of readers that are kept in an array. */
    private static final int FEW = 8;
    /** About what a key takes besides its bytes. */
    private static final int KEY_BYTES = 64;
    /** About what each reader of a key takes. */
    private static final int READER_BYTES = 24;

    private static final KeyTracker[] NOBODY = {};

    private final HashTable<Readers> byKey = new HashTable<>();
    private final TrackingTable table;
    private long bytes;
    private long items; // pairs of a key and a reader

    TrackedKeys(TrackingTable table) {
        this.table = table;
    }

    /** The clients that have read one key. Most keys have few readers, but a hot key may have every client. */
    private static final class Readers extends HashTable.Node<Readers> {
        private KeyTracker[] few = new KeyTracker[1];
        private int count;
        private @Nullable Set<KeyTracker> many;

        Readers(byte[] key, int hash) {
            super(key, hash);
        }

        @SuppressWarnings("ReferenceEquality")
        boolean add(KeyTracker tracker) {
            if (many != null) {
                return many.add(tracker);
            }
            for (int i = 0; i < count; i++) {
                if (few[i] == tracker) {
                    return false;
                }
            }
            if (count == FEW) {
                many = new HashSet<>(List.of(few));
                few = NOBODY;
                return many.add(tracker);
            }
            if (count == few.length) {
                few = Arrays.copyOf(few, 2 * count);
            }
            few[count++] = tracker;
            return true;
        }

        List<KeyTracker> all() {
            return many != null ? List.copyOf(many) : Arrays.asList(few).subList(0, count);
        }

        int size() {
            return many != null ? many.size() : count;
        }
    }

    boolean isEmpty() {
        return byKey.size() == 0;
    }

    void add(byte[] key, KeyTracker tracker) {
        if (!table.hasRoomFor(key)) {
            tracker.untracked(List.of(key.clone()));
            return;
        }
        int hash = HashTable.hash(key);
        Readers readers = byKey.find(key, hash);
        if (readers == null) {
            readers = new Readers(key, hash);
            byKey.add(readers);
            count(key, 1, 0);
        }
        if (readers.add(tracker)) {
            count(key, 0, 1);
        }
    }

    private void count(byte[] key, int newKeys, long newItems) {
        long newBytes = (long) newKeys * (KEY_BYTES + key.length) + newItems * READER_BYTES;
        bytes += newBytes;
        items += newItems;
        table.added(newKeys, newItems, newBytes);
    }

    /**
     * Notifies the readers of a changed key, and forgets them.
     *
     * @param by the client that changed the key or found it expired; null if there is none
     */
    void changed(byte[] key, @Nullable Object by) {
        Readers readers = byKey.remove(key);
        if (readers != null) {
            count(key, -1, -readers.size());
            readers.all().forEach(reader -> reader.changed(key, by));
        }
    }

    /** Evicts up to {@code most} random keys while the node tracks too many, and notifies their readers. */
    void evict(int most) {
        for (int left = most; left > 0 && table.isOverfull(); left--) {
            Readers victim = byKey.random(table.runtime().random());
            if (victim == null) {
                return;
            }
            byKey.remove(victim.key(), victim.hash());
            count(victim.key(), -1, -victim.size());
            List<byte[]> key = List.of(victim.key());
            victim.all().forEach(reader -> reader.untracked(key));
        }
    }

    /** Subtracts these keys from the node's counters. Must be called when the slot gives this object up. */
    void detached() {
        table.added(-byKey.size(), -items, -bytes);
    }

    /** Notifies the readers of all keys. Must be called after {@link #detached}, by any thread. */
    void tellAll() {
        Map<KeyTracker, List<byte[]>> byReader = new HashMap<>();
        byKey.forEach(readers -> {
            for (KeyTracker reader : readers.all()) {
                List<byte[]> keys = byReader.computeIfAbsent(reader, r -> new ArrayList<>());
                keys.add(readers.key());
                if (keys.size() == KEYS_PER_MESSAGE) {
                    reader.untracked(keys);
                    byReader.remove(reader);
                }
            }
        });
        byReader.forEach(KeyTracker::untracked);
    }
}
