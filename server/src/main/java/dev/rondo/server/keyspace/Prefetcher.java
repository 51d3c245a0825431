package dev.rondo.server.keyspace;

import dev.rondo.server.type.HashTable;
import org.jspecify.annotations.Nullable;

/**
 * Loads the data that requests are about to use into the processor's caches. Each step from a key to its value waits
 * for memory. If many keys are followed side by side, these waits overlap, and the commands find their data in the
 * cache (group prefetching: Chen et al., "Improving Hash Join Performance through Prefetching", ICDE 2004).
 *
 * <p>It reads without any lock, so what it reads may be outdated. No decision depends on it. Confined to one thread.
 */
public final class Prefetcher {
    /** Minimum number of keys. With fewer, the waits overlap too little to pay for the walk. */
    public static final int MIN_KEYS = 4;

    /** Maximum number of bytes to load from a value. After these, the processor itself detects the sequential read. */
    private static final int MAX_VALUE_BYTES = 256;

    /** Maximum number of keys at a time. A core can't wait for more memory accesses at once. */
    private static final int MAX_KEYS = 32;

    private final Slot[] slots = new Slot[MAX_KEYS];
    private final int[] hashes = new int[MAX_KEYS];
    private final @Nullable Entry[] entries = new Entry[MAX_KEYS];
    private int seen; // keeps the compiler from removing the reads as useless

    /**
     * Loads the data of the first arguments of {@code count} requests. In most commands these are keys. Each loop does
     * one step for all keys, because the processor overlaps only the waits of few instructions.
     */
    public void fetch(Keyspace keyspace, byte[][] @Nullable [] requests, int count) {
        int keys = 0;
        for (int i = 0; i < count && keys < MAX_KEYS; i++) {
            byte[][] request = requests[i];
            if (request.length > 1) {
                slots[keys] = keyspace.slotOf(request[1]);
                hashes[keys++] = HashTable.hash(request[1]);
            }
        }
        for (int i = 0; i < keys; i++) {
            entries[i] = slots[i].glance(hashes[i]);
        }
        int sum = 0;
        for (int i = 0; i < keys; i++) {
            Entry entry = entries[i];
            if (entry != null) {
                sum += entry.load(MAX_VALUE_BYTES);
                entries[i] = null;
            }
        }
        seen += sum;
    }

    /** A value without a meaning that depends on everything that was read. */
    int seen() {
        return seen;
    }
}
