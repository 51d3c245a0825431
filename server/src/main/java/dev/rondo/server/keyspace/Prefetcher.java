package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.encoding.HashTable;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Loads the data that requests are about to use into the processor's caches. Each step from a key to its value waits
 * for memory. If many keys are followed side by side, these waits overlap, and the commands find their data in the
 * cache (group prefetching: Chen et al., "Improving Hash Join Performance through Prefetching", ICDE 2004).
 *
 * <p>Each loop does one step for all keys. It only compares what an earlier loop has loaded. Otherwise the processor
 * would often guess a branch wrong, and then wait for one key after the other. The loops keep the arrays in local
 * variables, because a concurrent collector adds a check to each read of a reference field. A loop that waits
 * for memory does little else: the processor looks ahead only a few hundred instructions.
 *
 * <p>The prefetcher reads without any lock, so what it reads may be outdated. No decision depends on it. Confined to
 * one thread.
 */
public final class Prefetcher {
    /** Minimum number of keys. With fewer, the waits overlap too little to pay for the walk. */
    public static final int MIN_KEYS = 4;
    /** What {@link #placeOf} returns for a key that was not fetched. */
    public static final int NOWHERE = -1;

    /** Maximum number of keys at a time. A core can't wait for more memory accesses at once. */
    public static final int MAX_KEYS = 32;
    /** A longer argument is probably not a key. */
    public static final int MAX_KEY_BYTES = 256;
    /** The index of the first key in a request that runs a script. */
    private static final int KEYS_OF_SCRIPT = 3;
    /** Maximum number of steps along one chain of a table. */
    private static final int MAX_CHAIN = 4;

    private final byte[] @Nullable [] keys = new byte[MAX_KEYS][];
    private final int[] slots = new int[MAX_KEYS];
    private final Slot[] homes = new Slot[MAX_KEYS]; // the slots themselves
    private final int[] hashes = new int[MAX_KEYS];
    private final @Nullable Entry[] entries = new Entry[MAX_KEYS];
    private final int[] searching = new int[MAX_KEYS]; // indexes of keys that still need their entries
    private int size;
    private int next; // the place of the key that is probably used next
    private int seen; // keeps the compiler from removing the reads as useless

    /** Loads the data of the {@link #probableKey} of each of {@code count} requests, from {@code first} on. */
    public void fetch(Keyspace keyspace, byte[][] @Nullable [] requests, int first, int count) {
        clear();
        for (int i = first; i < first + count; i++) {
            byte[] key = probableKey(requests[i]);
            if (key != null) {
                add(key, KeySlot.of(key));
            }
        }
        fetch(keyspace);
    }

    /** The argument that is the first key in most commands; null if there is none, or if it is long. */
    public static byte @Nullable [] probableKey(byte[][] request) {
        int first = request.length > KEYS_OF_SCRIPT && runsScript(request[0]) ? KEYS_OF_SCRIPT : 1;
        return request.length > first && request[first].length <= MAX_KEY_BYTES ? request[first] : null;
    }

    /** Whether the name begins like EVAL or FCALL. No other command does. */
    private static boolean runsScript(byte[] name) {
        return name.length > 1
                && (Ascii.lower(name[0]) == 'e' && Ascii.lower(name[1]) == 'v'
                        || Ascii.lower(name[0]) == 'f' && Ascii.lower(name[1]) == 'c');
    }

    /** Forgets all keys. */
    public void clear() {
        size = 0;
        next = 0;
    }

    /** Adds a key for {@link #fetch(Keyspace)}, unless there are {@link #MAX_KEYS} already. */
    public void add(byte[] key, int slot) {
        if (size < MAX_KEYS) {
            keys[size] = key;
            slots[size] = slot;
            hashes[size++] = HashTable.hash(key);
        }
    }

    /** Loads the data of the keys that were added. */
    public void fetch(Keyspace keyspace) {
        loadSlots(keyspace);
        loadFirstEntries();
        int left = size;
        for (int step = 0; step < MAX_CHAIN && left > 0; step++) {
            left = followChains(left);
        }
        loadValues();
        Arrays.fill(entries, 0, size, null);
    }

    /**
     * Calls a function with the slot of each key, so that it loads the caller's own state of this slot. The results
     * only keep the compiler from removing the reads.
     */
    public void fetchAlso(IntUnaryOperator loadOfSlot) {
        int sum = 0;
        for (int i = 0; i < size; i++) {
            sum += loadOfSlot.applyAsInt(slots[i]);
        }
        seen += sum;
    }

    private void loadSlots(Keyspace keyspace) {
        Slot[] found = homes;
        int[] indexes = slots;
        int end = size;
        int sum = 0;
        for (int i = 0; i < end; i++) {
            found[i] = keyspace.slot(indexes[i]);
        }
        for (int i = 0; i < end; i++) {
            sum += found[i].load();
        }
        for (int i = 0; i < end; i++) {
            sum += found[i].loadParts();
        }
        int[] keyHashes = hashes;
        for (int i = 0; i < end; i++) {
            sum += found[i].table().loadBucket(keyHashes[i]);
        }
        seen += sum;
    }

    private void loadFirstEntries() {
        @Nullable Entry[] found = entries;
        Slot[] inSlots = homes;
        int[] keyHashes = hashes;
        int[] indexes = searching;
        int end = size;
        int sum = 0;
        for (int i = 0; i < end; i++) {
            found[i] = inSlots[i].glance(keyHashes[i]);
        }
        for (int i = 0; i < end; i++) {
            Entry entry = found[i];
            indexes[i] = i;
            sum += entry == null ? 0 : entry.load();
        }
        seen += sum;
    }

    /** Loads the successor of each entry that has another hash. Returns the number of keys that are still searched. */
    private int followChains(int count) {
        @Nullable Entry[] found = entries;
        int[] keyHashes = hashes;
        int[] indexes = searching;
        int left = 0;
        int sum = 0;
        for (int i = 0; i < count; i++) {
            int index = indexes[i];
            Entry entry = found[index];
            if (entry != null && entry.hash() != keyHashes[index]) {
                Entry after = HashTable.glanceAfter(entry);
                found[index] = after;
                indexes[left++] = index;
                sum += after == null ? 0 : after.load();
            }
        }
        seen += sum;
        return left;
    }

    private void loadValues() {
        @Nullable Entry[] found = entries;
        int end = size;
        int sum = 0;
        for (int i = 0; i < end; i++) {
            Entry entry = found[i];
            sum += entry == null ? 0 : entry.loadParts();
        }
        seen += sum;
    }

    /**
     * Finds this very array among the keys of the last {@link #fetch}, so that its slot and hash need not be computed
     * again. Keys must be asked for in the order of their requests.
     *
     * @return the argument for {@link #slotAt} and {@link #hashAt}, or {@link #NOWHERE}
     */
    public int placeOf(byte[] key) {
        for (int place = next; place < size; place++) {
            if (keys[place] == key) {
                next = place + 1;
                return place;
            }
        }
        size = 0; // this batch is over, or has other requests than expected
        return NOWHERE;
    }

    /** {@link KeySlot#of} the key. */
    public int slotAt(int place) {
        return slots[place];
    }

    /** The {@link HashTable#hash} of the key. */
    public int hashAt(int place) {
        return hashes[place];
    }

    /** A value without a meaning that depends on everything that was read. */
    int seen() {
        return seen;
    }
}
