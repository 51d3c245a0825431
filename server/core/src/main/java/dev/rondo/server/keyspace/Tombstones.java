package dev.rondo.server.keyspace;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deletions of a slot, with their versions. After a split, they keep older values of the other side from coming
 * back.
 *
 * <p>This is a log in the order of the deletions. The number of a tombstone stays the same while older ones are
 * dropped. Recording a deletion is one append. Keys are only looked up while slots are merged. Guarded by the slot's
 * lock.
 */
public final class Tombstones {
    private static final int FIRST_CAPACITY = 4;
    private static final byte[][] NO_KEYS = {};
    private static final long[] NO_VERSIONS = {};

    /** Receives tombstones one by one. */
    public interface Visitor {
        /** Returns whether to continue. */
        boolean visit(byte[] key, long version);
    }

    private final TombstoneBudget tombstoneBudget;
    private byte[][] keys = NO_KEYS; // the length is a power of two
    private long[] versions = NO_VERSIONS;
    private long first;
    private long end;
    private @Nullable Map<Key, Long> index; // only while slots are merged

    Tombstones(TombstoneBudget tombstoneBudget) {
        this.tombstoneBudget = tombstoneBudget;
    }

    /** The number of the oldest tombstone. */
    public long first() {
        return first;
    }

    /** The number of the next tombstone. */
    public long end() {
        return end;
    }

    /** See {@link TombstoneBudget#othersMayHaveMore}. */
    boolean mayOthersHaveMore() {
        return tombstoneBudget.mayOthersHaveMore();
    }

    void addTombstone(byte[] key, long version) {
        if (end - first == keys.length) {
            grow();
        }
        int at = at(end++);
        keys[at] = key;
        versions[at] = version;
        tombstoneBudget.took(key);
        if (index != null) {
            index.merge(new Key(key), version, Math::max);
        }
        // Frees only about as much as the new tombstone takes, so the loop ends with that one at the latest. The budget
        // notices small changes late: waiting until it has room would empty this slot.
        long owedBytes = TombstoneBudget.bytesOf(key);
        while (owedBytes > 0 && tombstoneBudget.isOverfull()) {
            owedBytes -= TombstoneBudget.bytesOf(keys[at(first)]);
            tombstoneBudget.droppedEarly(1);
            dropFirst();
        }
    }

    /** The version of the last known deletion of the key; 0 if there is none. */
    long deletedAt(byte[] key) {
        if (first == end) {
            return 0;
        }
        if (index == null) {
            index = new HashMap<>();
            for (long i = first; i < end; i++) {
                index.merge(new Key(keys[at(i)]), versions[at(i)], Math::max);
            }
        }
        return index.getOrDefault(new Key(key), 0L);
    }

    /**
     * Visits tombstones from number {@code from} up to {@code to} (exclusive), and returns the number to continue with.
     */
    public long visit(long from, long to, Visitor visitor) {
        long i = Math.max(from, first);
        boolean more = true;
        while (more && i < Math.min(to, end)) {
            more = visitor.visit(keys[at(i)], versions[at(i)]);
            i++;
        }
        return i < Math.min(to, end) ? i : to;
    }

    /** Drops tombstones, oldest first, up to the first one with at least this version. Returns how many it dropped. */
    int dropBefore(long version) {
        long before = first;
        index = null;
        while (first < end && versions[at(first)] < version) {
            dropFirst();
        }
        if (first == end) {
            keys = NO_KEYS;
            versions = NO_VERSIONS;
        }
        return (int) (first - before);
    }

    void dropAll() {
        dropBefore(Long.MAX_VALUE);
    }

    private void dropFirst() {
        int at = at(first++);
        tombstoneBudget.gave(keys[at]);
        keys[at] = null;
    }

    private int at(long number) {
        return (int) (number & (keys.length - 1));
    }

    private void grow() {
        byte[][] moreKeys = new byte[Math.max(FIRST_CAPACITY, keys.length * 2)][];
        long[] moreVersions = new long[moreKeys.length];
        for (long i = first; i < end; i++) {
            int to = (int) (i & (moreKeys.length - 1));
            moreKeys[to] = keys[at(i)];
            moreVersions[to] = versions[at(i)];
        }
        keys = moreKeys;
        versions = moreVersions;
    }
}
