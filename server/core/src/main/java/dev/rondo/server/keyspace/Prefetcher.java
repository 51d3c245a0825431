package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the keys of a pipeline into the processor's caches. Each step from a key to its value waits for memory. These
 * waits overlap if each loop does one step for all keys (Chen et al., "Improving Hash Join Performance through
 * Prefetching", ICDE 2004). It reads without locks, so no decision depends on what it reads. Confined to one thread.
 */
public final class Prefetcher {
    /** Minimum number of keys. With fewer, the waits overlap too little to pay for the walk. */
    public static final int MIN_KEYS = 4;
    /** What {@link #placeOf} returns for a key that was not fetched. */
    public static final int NOWHERE = -1;

    /** Maximum number of keys at a time. A core can't wait for more memory accesses at once. */
    private static final int MAX_KEYS = 32;
    /** A longer argument is probably not a key. */
    private static final int MAX_KEY_BYTES = 256;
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

    /** Loads the data of the {@link #probableKey} of each request. */
    public void fetch(Keyspace keyspace, List<byte[][]> requests) {
        size = 0;
        next = 0;
        for (byte[][] request : requests) {
            byte[] key = probableKey(request);
            if (key != null && size < MAX_KEYS) {
                keys[size] = key;
                slots[size] = KeySlot.of(key);
                hashes[size++] = HashTable.hash(key);
            }
        }
        loadSlots(keyspace);
        loadFirstEntries();
        int left = size;
        for (int step = 0; step < MAX_CHAIN && left > 0; step++) {
            left = followChains(left);
        }
        loadValues();
    }

    /** The argument that is the first key in most commands; null if there is none, or if it is long. */
    private static byte @Nullable [] probableKey(byte[][] request) {
        int first = request.length > KEYS_OF_SCRIPT && runsScript(request[0]) ? KEYS_OF_SCRIPT : 1;
        return request.length > first && request[first].length <= MAX_KEY_BYTES ? request[first] : null;
    }

    /** Whether the name begins like EVAL or FCALL. No other command does. */
    private static boolean runsScript(byte[] name) {
        return name.length > 1
                && (Ascii.lower(name[0]) == 'e' && Ascii.lower(name[1]) == 'v'
                        || Ascii.lower(name[0]) == 'f' && Ascii.lower(name[1]) == 'c');
    }

    private void loadSlots(Keyspace keyspace) {
        for (int i = 0; i < size; i++) {
            homes[i] = keyspace.slot(slots[i]);
        }
        for (int i = 0; i < size; i++) {
            seen += homes[i].load();
        }
        for (int i = 0; i < size; i++) {
            seen += homes[i].loadParts();
        }
        for (int i = 0; i < size; i++) {
            seen += homes[i].table().loadBucket(hashes[i]);
        }
    }

    private void loadFirstEntries() {
        for (int i = 0; i < size; i++) {
            entries[i] = homes[i].glance(hashes[i]);
        }
        for (int i = 0; i < size; i++) {
            Entry entry = entries[i];
            searching[i] = i;
            seen += entry == null ? 0 : entry.load();
        }
    }

    /** Loads the successor of each entry that has another hash. Returns the number of keys that are still searched. */
    private int followChains(int count) {
        int left = 0;
        for (int i = 0; i < count; i++) {
            int index = searching[i];
            Entry entry = entries[index];
            if (entry != null && entry.hash() != hashes[index]) {
                Entry after = HashTable.glanceAfter(entry);
                entries[index] = after;
                searching[left++] = index;
                seen += after == null ? 0 : after.load();
            }
        }
        return left;
    }

    private void loadValues() {
        for (int i = 0; i < size; i++) {
            Entry entry = entries[i];
            seen += entry == null ? 0 : entry.loadParts();
        }
        Arrays.fill(entries, 0, size, null); // or they would keep deleted values in memory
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
