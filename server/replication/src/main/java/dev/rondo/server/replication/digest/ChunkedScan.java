package dev.rondo.server.replication.digest;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import java.util.function.ToIntFunction;

/** Limits how many entries of a slot are processed under one hold of its lock. Used once. */
public final class ChunkedScan {
    /** Maximum number of places in the slot's hash table to visit, even if most of them are empty. */
    static final int MAX_PLACES = 512;

    private final long maxBytes;
    private long bytes;

    public ChunkedScan(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Visits entries of the locked slot, starting at the cursor. Returns the next cursor, 0 at the end.
     *
     * @param work processes an entry and returns how many bytes it took
     */
    public long scan(Slot slot, long from, ToIntFunction<Entry> work) {
        long cursor = from;
        int places = 0;
        do {
            cursor = slot.scan(cursor, entry -> bytes += work.applyAsInt(entry));
            places++;
        } while (cursor != 0 && bytes < maxBytes && places < MAX_PLACES);
        return cursor;
    }
}
