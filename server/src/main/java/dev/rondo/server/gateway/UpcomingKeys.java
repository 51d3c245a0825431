package dev.rondo.server.gateway;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Prefetcher;
import org.jspecify.annotations.Nullable;

/**
 * The probable keys of requests that were received together, with their slots.
 * So the slot of a key is computed once, both for prefetching and for routing. Confined to one event loop.
 */
final class UpcomingKeys {
    private final byte[] @Nullable [] keys = new byte[Prefetcher.MAX_KEYS][];
    private final int[] slots = new int[Prefetcher.MAX_KEYS];
    private final int[] local = new int[Prefetcher.MAX_KEYS]; // places of the keys that this node probably serves
    private int size;
    private int next; // the place of the key that is probably used next

    /** Takes the keys of {@code count} requests from {@code first} on, and forgets earlier ones. */
    void set(byte[][] @Nullable [] requests, int first, int count) {
        size = 0;
        next = 0;
        for (int i = first; i < first + count && size < keys.length; i++) {
            byte[] key = Prefetcher.probableKey(requests[i]);
            if (key != null) {
                keys[size] = key;
                slots[size++] = KeySlot.of(key);
            }
        }
    }

    /** Gives the keys that this node probably serves to a prefetcher. The data of the others is not needed here. */
    void addLocalTo(Prefetcher prefetcher, Peers peers) {
        int count = peers.selectLocal(slots, size, local);
        for (int i = 0; i < count; i++) {
            prefetcher.add(keys[local[i]], slots[local[i]]);
        }
    }

    /** Returns the slot of any key. It is fastest in the order of the requests. */
    int slotOf(byte[] key) {
        for (int place = next; place < size; place++) {
            if (keys[place] == key) {
                next = place + 1;
                return slots[place];
            }
        }
        return KeySlot.of(key);
    }
}
