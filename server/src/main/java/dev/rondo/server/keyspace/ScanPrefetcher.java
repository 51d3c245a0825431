package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.HashTable;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Loads the entries that a scan of a slot is about to visit into the processor's caches, in the manner of {@link
 * Prefetcher}. Confined to one thread.
 */
public final class ScanPrefetcher {
    /** The number of calls of {@link Slot#scan} that one {@link #fetch} covers. */
    public static final int STEPS = 128;
    /** For a slot with fewer keys, a {@link #fetch} takes more time than it saves. */
    public static final int MIN_KEYS = 16;
    /** Maximum number of steps along one chain of a table. */
    private static final int MAX_CHAIN = 4;

    private final @Nullable Entry[] entries = new Entry[STEPS];
    private int seen; // keeps the compiler from removing the reads as useless

    /** Loads the entries of a locked slot from the cursor on. */
    public void fetch(Slot slot, long cursor) {
        int buckets = slot.table().glanceAtScan(cursor, entries);
        int left = withoutGaps(buckets);
        for (int step = 0; step < MAX_CHAIN && left > 0; step++) {
            seen += loadAndAdvance(left);
            left = withoutGaps(left);
        }
        Arrays.fill(entries, 0, buckets, null);
    }

    /** Loads up to {@link #STEPS} entries of an array, from an index on. */
    public void fetch(Entry[] all, int from) {
        int count = Math.min(STEPS, all.length - from);
        System.arraycopy(all, from, entries, 0, count);
        seen += loadAndAdvance(count);
        Arrays.fill(entries, 0, count, null);
    }

    /** Loads the first entries with their values, and replaces each by its successor. */
    private int loadAndAdvance(int count) {
        @Nullable Entry[] found = entries;
        int sum = 0;
        for (int i = 0; i < count; i++) {
            sum += found[i].load();
        }
        for (int i = 0; i < count; i++) {
            sum += found[i].loadParts();
            found[i] = HashTable.glanceAfter(found[i]);
        }
        return sum;
    }

    /** Moves those of the first entries that are not null to the front, and returns their number. */
    private int withoutGaps(int count) {
        @Nullable Entry[] found = entries;
        int left = 0;
        for (int i = 0; i < count; i++) {
            Entry entry = found[i];
            found[left] = entry;
            left += entry == null ? 0 : 1;
        }
        return left;
    }

    /** A value without a meaning that depends on everything that was read. */
    int seen() {
        return seen;
    }
}
