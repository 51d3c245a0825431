package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.keyspace.Entry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Keys of one slot. Besides their arrays, it takes 11 to 21 bytes for each key. Not thread-safe. */
final class KeySet {
    private static final int FIRST_PLACES = 8;

    private byte[] @Nullable [] places = new byte[FIRST_PLACES][]; // a key is at its hash or in the next free place
    private int[] hashes = new int[FIRST_PLACES]; // of the keys in places
    private int size;

    /** Whether the set has the key of an entry. */
    boolean contains(Entry entry) {
        return places[placeOf(entry.array(), Entry.KEY_START, entry.keyEnd(), entry.hash())] != null;
    }

    /**
     * Adds the key unless it is present, and returns whether it was added. Its array must not change.
     *
     * @param hash the {@link HashTable#hash} of the key
     */
    boolean add(byte[] key, int hash) {
        int place = placeOf(key, 0, key.length, hash);
        if (places[place] != null) {
            return false;
        }
        places[place] = key;
        hashes[place] = hash;
        size++;
        if (size > places.length / 4 * 3) {
            grow();
        }
        return true;
    }

    /** The place that has the key {@code bytes[from..to)}, or the free one for it. There is always a free place. */
    private int placeOf(byte[] bytes, int from, int to, int hash) {
        int place = hash & places.length - 1;
        byte[] found = places[place];
        while (found != null && !(hashes[place] == hash && Arrays.equals(found, 0, found.length, bytes, from, to))) {
            place = place + 1 & places.length - 1;
            found = places[place];
        }
        return place;
    }

    private void grow() {
        byte[][] oldPlaces = places;
        int[] oldHashes = hashes;
        places = new byte[2 * oldPlaces.length][];
        hashes = new int[places.length];
        for (int i = 0; i < oldPlaces.length; i++) {
            byte[] key = oldPlaces[i];
            if (key != null) {
                int place = placeOf(key, 0, key.length, oldHashes[i]);
                places[place] = key;
                hashes[place] = oldHashes[i];
            }
        }
    }
}
