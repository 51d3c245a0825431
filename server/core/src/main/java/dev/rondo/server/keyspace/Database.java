package dev.rondo.server.keyspace;

import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One numbered database, as clients see it. In a sharded cluster, it is a part of the entries of each slot. Otherwise
 * it is the whole keyspace. Thread-safe. Counts need no lock, and may be a moment old without it.
 */
public record Database(Keyspace keyspace, int number) {
    /** Maximum number of draws for a random entry. Then a search follows, because few entries are of this database. */
    private static final int MAX_DRAWS = 32;

    /** The number that the {@linkplain StoredKey stored keys} have. */
    private int prefix() {
        return number - keyspace.database();
    }

    /** The {@link StoredKey} for a name. */
    public byte[] keyOf(byte[] name) {
        return StoredKey.of(prefix(), name);
    }

    /** Returns a visitor of a slot that passes on only the entries of this database. */
    public Consumer<Entry> filter(Consumer<Entry> visitor) {
        return entry -> {
            if (entry.prefix() == prefix()) {
                visitor.accept(entry);
            }
        };
    }

    /** Visits the entries in a locked slot. */
    public void forEach(Slot slot, Consumer<Entry> visitor) {
        if (size(slot) > 0) {
            slot.forEach(filter(visitor));
        }
    }

    private KeyCounts.OfDatabase counts() {
        return keyspace.keyCounts().of(prefix());
    }

    /** Like {@link Slot#size}. */
    public int size(Slot slot) {
        return counts().keys(slot.index());
    }

    /** Like {@link #size}, without what unfinished transactions and scripts have changed so far. */
    public int publishedSize(Slot slot) {
        return counts().publishedKeys[slot.index()];
    }

    /** Like {@link Slot#mayHaveKeys}. */
    public boolean mayHaveKeys(Slot slot) {
        return size(slot) > 0 || publishedSize(slot) > 0;
    }

    /** The first slot from {@code from} on that {@link #mayHaveKeys}, served or not; null if there is none. */
    public @Nullable Slot nextWithKeys(int from) {
        Slot slot = keyspace.nextWithKeys(from);
        while (slot != null && !mayHaveKeys(slot)) {
            slot = keyspace.nextWithKeys(slot.index() + 1);
        }
        return slot;
    }

    /** The number of keys in the slots that this node serves as primary, or is just handing over. */
    public long primaryKeys() {
        return counts().servedKeys.sum();
    }

    /** Like {@link #primaryKeys}, without what unfinished transactions and scripts have changed so far. */
    public long publishedKeys() {
        return keyspace.keyCounts().sumOfServed(counts().publishedKeys);
    }

    /** The number of the {@link #primaryKeys} that have an expiry. */
    public long primaryExpiring() {
        return counts().servedExpiring.sum();
    }

    /** The first slot from {@code from} on that has such keys; {@link KeySlot#SLOTS} if there is none. */
    public int nextExpiring(int from) {
        return keyspace.keyCounts().nextExpiring(counts(), from);
    }

    /** A random slot among those of {@link #primaryKeys}, weighted by its number of keys; null if there are no keys. */
    public @Nullable Slot randomSlot(RandomGenerator random) {
        long keys = primaryKeys();
        if (keys == 0) {
            return null;
        }
        KeyCounts.OfDatabase counts = counts();
        long skip = random.nextLong(keys);
        int last = -1;
        for (int index = 0; index < KeySlot.SLOTS && skip >= 0; index++) {
            int size = keyspace.keyCounts().isServed(index) ? counts.keys(index) : 0;
            last = size > 0 ? index : last;
            skip -= size;
        }
        return last < 0 ? null : keyspace.slot(last);
    }

    /** A random entry in a locked slot; null if a few draws find none. */
    public @Nullable Entry sample(Slot slot, RandomGenerator random) {
        for (int i = 0; i < MAX_DRAWS; i++) {
            Entry entry = slot.random(random);
            if (entry == null || entry.prefix() == prefix()) {
                return entry;
            }
        }
        return null;
    }

    /** A random entry in a locked slot; null only if there is none. */
    public @Nullable Entry random(Slot slot, RandomGenerator random) {
        @Nullable Entry[] found = {sample(slot, random)};
        Consumer<Entry> take = filter(entry -> found[0] = entry);
        long cursor = random.nextInt() & Integer.MAX_VALUE;
        while (found[0] == null && size(slot) > 0) {
            cursor = slot.scan(cursor, take); // starts again after the end of the table
        }
        return found[0];
    }
}
