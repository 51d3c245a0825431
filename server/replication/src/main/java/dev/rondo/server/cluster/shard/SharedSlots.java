package dev.rondo.server.cluster.shard;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.memory.EvictionPolicy;
import java.util.BitSet;

/**
 * The slots that one primary shares with one owner, as one of the two nodes sees them. One thread fills it. After that
 * it does not change.
 */
final class SharedSlots {
    static final SharedSlots NONE = new SharedSlots();

    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    /** All slots that the table names, complete or not. */
    final BitSet slots = new BitSet();

    int completeSlots;

    /** The size of the entries in the complete slots. */
    long bytes;

    /** Whether this node may evict any of these entries. */
    boolean canEvict;

    /** Adds a range of slots. Takes no lock, so the numbers may be a moment old. */
    void add(Keyspace keyspace, SlotTable.Range range) {
        EvictionPolicy policy = keyspace.memory().rules().policy();
        slots.set(range.first(), range.last() + 1);
        KeyCounts counts = keyspace.keyCounts();
        for (int index = range.first(); index <= range.last(); index++) {
            if (counts.isComplete(index)) {
                completeSlots++;
                bytes += counts.bytes(index);
            }
            canEvict = canEvict || policy.evicts() && counts.hasServedKeys(index, policy.isVolatileOnly());
        }
    }

    /** Tells whether two nodes speak of the same slots. Their tables can differ for a moment. */
    long slotsHash() {
        long hash = 0;
        for (long word : slots.toLongArray()) {
            hash = Long.rotateLeft((hash + word + 1) * HASH_FACTOR, Integer.SIZE);
        }
        return hash;
    }
}
