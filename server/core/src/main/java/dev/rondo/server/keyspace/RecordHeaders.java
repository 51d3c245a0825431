package dev.rondo.server.keyspace;

import dev.rondo.server.slab.Slabs;
import java.util.function.LongConsumer;

/**
 * Copies of the hash, LRU field and expiry of some keys, numbered from 0. Not thread-safe.
 *
 * <p>Each header is a cache miss. So this class first collects the handles, and then reads the headers in a short loop
 * without branches that depend on them. The processor then waits for many of them at once.
 */
public final class RecordHeaders {
    private final long[] handles;
    private final int[] hashes;
    private final int[] lruFields;
    private final long[] expiriesMs;
    private final LongConsumer addHandle = this::addHandle;
    private int size;

    public RecordHeaders(int capacity) {
        handles = new long[capacity];
        hashes = new int[capacity];
        lruFields = new int[capacity];
        expiriesMs = new long[capacity];
    }

    /** Adds the keys in one of several parts of a locked slot, as far as they fit. The parts have about equal sizes. */
    public void addPart(Slot slot, int part, int parts, boolean onlyExpiring) {
        assert slot.isLockedByMe();
        int first = size;
        slot.records().forEachHandleInPart(part, parts, addHandle);
        Slabs slabs = slot.memory().allocator().slabs();
        for (int key = first; key < size; key++) {
            byte[] slab = slabs.array(handles[key]);
            int at = Slabs.offset(handles[key]);
            hashes[key] = RecordLayout.hash(slab, at);
            lruFields[key] = RecordLayout.lruField(slab, at);
            expiriesMs[key] = RecordLayout.expireAtMs(slab, at);
        }
        if (onlyExpiring) {
            keepExpiring(first);
        }
    }

    private void addHandle(long handle) {
        if (size < handles.length) {
            handles[size++] = handle;
        }
    }

    private void keepExpiring(int first) {
        int kept = first;
        for (int key = first; key < size; key++) {
            if (expiriesMs[key] != Entry.NO_EXPIRY) {
                hashes[kept] = hashes[key];
                lruFields[kept] = lruFields[key];
                expiriesMs[kept++] = expiriesMs[key];
            }
        }
        size = kept;
    }

    public void clear() {
        size = 0;
    }

    public int size() {
        return size;
    }

    public int hash(int key) {
        return hashes[key];
    }

    public int lruField(int key) {
        return lruFields[key];
    }

    /** Changes only the copy. */
    public void lruField(int key, int field) {
        lruFields[key] = field;
    }

    public long expireAtMs(int key) {
        return expiriesMs[key];
    }
}
