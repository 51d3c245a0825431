package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.slab.Slabs;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads the keys of a pipeline or a log into the processor's caches. Each step from a key to its value waits for
 * memory. These waits overlap if each loop does one step for all keys (Chen et al., "Improving Hash Join Performance
 * through Prefetching", ICDE 2004). It reads without locks, so no decision depends on what it reads. Confined to one
 * thread.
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

    private static final int CACHE_LINE_BYTES = 64;
    /** Maximum bytes that are loaded of a record. The processor detects a longer read itself. */
    private static final int MAX_LOADED_BYTES = 4 * CACHE_LINE_BYTES;

    private final byte[] @Nullable [] keys = new byte[MAX_KEYS][];
    private final Slot[] homes = new Slot[MAX_KEYS];
    private final int[] hashes = new int[MAX_KEYS];
    private final long[] handles = new long[MAX_KEYS];
    private final BiConsumer<Slot, byte[]> adder = this::add;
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
                add(keyspace.slot(KeySlot.of(key)), key);
            }
        }
        load();
    }

    /** Loads the data of some keys whose slots are known. Further ones than {@link #MAX_KEYS} are ignored. */
    public <T> void fetch(List<T> items, BiConsumer<T, BiConsumer<Slot, byte[]>> keyOfItem) {
        size = 0;
        next = 0;
        for (int i = 0; i < items.size() && size < MAX_KEYS; i++) {
            keyOfItem.accept(items.get(i), adder);
        }
        load();
    }

    private void add(Slot home, byte[] key) {
        keys[size] = key;
        homes[size] = home;
        hashes[size++] = HashTable.hash(key);
    }

    private void load() {
        if (size > 0) {
            loadSlots();
            loadRecords(homes[0].memory().allocator().slabs());
        }
    }

    /** The argument that is the first key in most commands; null if there is none, or if it is long. */
    private static byte @Nullable [] probableKey(byte[][] request) {
        int first = request.length > KEYS_OF_SCRIPT && runsScript(request[0]) ? KEYS_OF_SCRIPT : 1;
        byte[] key = request.length > first ? request[first] : null; // also null if it is borrowed
        return key != null && key.length <= MAX_KEY_BYTES ? key : null;
    }

    /** Whether the name begins like EVAL or FCALL. No other command does. */
    private static boolean runsScript(byte[] name) {
        return name.length > 1
                && (Ascii.lower(name[0]) == 'e' && Ascii.lower(name[1]) == 'v'
                        || Ascii.lower(name[0]) == 'f' && Ascii.lower(name[1]) == 'c');
    }

    private void loadSlots() {
        for (int i = 0; i < size; i++) {
            seen += homes[i].load();
        }
        for (int i = 0; i < size; i++) {
            seen += homes[i].loadParts();
        }
        for (int i = 0; i < size; i++) {
            seen += homes[i].records().table().loadFirstSegment();
        }
        for (int i = 0; i < size; i++) {
            seen += homes[i].records().table().loadPlace(hashes[i]);
        }
    }

    private void loadRecords(Slabs slabs) {
        int found = 0;
        for (int i = 0; i < size; i++) {
            handles[found] = homes[i].peek(hashes[i]);
            found += handles[found] == Slabs.NONE ? 0 : 1;
        }
        for (int i = 0; i < found; i++) {
            byte[] slab = slabs.array(handles[i]);
            int at = Slabs.offset(handles[i]);
            seen += slab[at] + slab[at + RecordLayout.HEADER_BYTES];
        }
        for (int i = 0; i < found; i++) {
            seen += loadRest(slabs.array(handles[i]), Slabs.offset(handles[i]));
        }
    }

    /** Loads the key and the start of the value. Without the lock, the length of the record can be any number. */
    private static int loadRest(byte[] slab, int at) {
        int length = Math.min(RecordLayout.lengthOf(RecordLayout.shape(slab, at)), MAX_LOADED_BYTES);
        int sum = 0;
        for (int i = Math.min(at + length, slab.length) - 1;
                i > at + RecordLayout.HEADER_BYTES;
                i -= CACHE_LINE_BYTES) {
            sum += slab[i];
        }
        return sum;
    }

    /**
     * Finds this very array among the keys of the last {@link #fetch}, so that its slot and hash need not be computed
     * again. Keys must be asked for in the order of their requests.
     *
     * @return the argument for {@link #slotAt} and {@link #hashAt}, or {@link #NOWHERE}
     */
    @SuppressWarnings("ReferenceEquality")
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
        return homes[place].index();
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
