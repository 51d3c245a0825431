package dev.rondo.server.disk;

import dev.rondo.server.type.HashTable;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Keys of one slot. Besides their arrays, it takes 11 to 21 bytes for each key. Not thread-safe. */
final class KeySet {
    private static final int FIRST_PLACES = 8;

    private byte[] @Nullable [] places = new byte[FIRST_PLACES][]; // a key is at its hash or in the next free place
    private int[] hashes = new int[FIRST_PLACES]; // of the keys in places
    private int size;

    /** @param hash the {@link HashTable#hash} of the key */
    boolean contains(byte[] key, int hash) {
        return places[placeOf(key, hash)] != null;
    }

    /** Adds the key, whose array must not change. Returns false if it is present. */
    boolean add(byte[] key, int hash) {
        int place = placeOf(key, hash);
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

    /** The place that has the key, or the free one for it. There is always a free place. */
    private int placeOf(byte[] key, int hash) {
        int place = hash & places.length - 1;
        byte[] found = places[place];
        while (found != null && !(hashes[place] == hash && Arrays.equals(found, key))) {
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
                int place = placeOf(key, oldHashes[i]);
                places[place] = key;
                hashes[place] = oldHashes[i];
            }
        }
    }
}
