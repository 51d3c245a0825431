package dev.rondo.server.eviction;

import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Goes round the tables of all served slots, so that one pass visits each key about once. Takes no lock. Confined to
 * one thread, but all cursors of a node share their position.
 *
 * <p>A table is divided into parts of a few keys, which are spread evenly over a ring. A batch is the next stretch of
 * that ring. So each batch has the same mix of keys as the node, even if hash tags have put all old keys into one slot.
 */
final class SamplingCursor {
    /** Part number {@code index} of the {@code count} parts of a slot's table. */
    record Part(Slot slot, int index, int count) {
        /** Whether the slot has grown so much that a visit would take too long. */
        boolean isOutgrown() {
            return slot.size() / count > 4 * KEYS_PER_PART;
        }
    }

    private static final int KEYS_PER_PART = 32;
    /** Listing a batch reads the counts of all slots. With so many parts, that costs little for each key. */
    private static final int PARTS_PER_BATCH = 2048;

    private static final long RING_SIZE = 1L << Integer.SIZE;
    /** The golden section of the ring. Its multiples are spread evenly, also those of a range of slots. */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private final Databases databases;
    private final RandomGenerator random;
    private final List<Part> batch = new ArrayList<>();
    private long keys;

    SamplingCursor(Databases databases, RandomGenerator random) {
        this.databases = databases;
        this.random = random;
    }

    /** Takes a random part from the present batch; null if none is left. */
    @Nullable Part next() {
        if (batch.isEmpty()) {
            return null;
        }
        int last = batch.size() - 1;
        Collections.swap(batch, random.nextInt(batch.size()), last);
        return batch.remove(last);
    }

    /** Drops the rest of the present batch. */
    void skipBatch() {
        batch.clear();
    }

    /** The number of keys that the last {@link #advance} has found in all served slots. */
    long keys() {
        return keys;
    }

    /** Claims the next batch. It has only wanted slots, and with {@code onlyVolatile} only those with expiring keys. */
    void advance(boolean onlyVolatile, IntPredicate isWanted) {
        List<Keyspace> keyspaces = databases.existing();
        long allParts = 0;
        keys = 0;
        for (Keyspace keyspace : keyspaces) {
            keys += keyspace.primaryKeys();
            for (int index = 0; index < KeySlot.SLOTS; index++) {
                allParts += parts(keyspace.keyCounts(), index, onlyVolatile, isWanted);
            }
        }
        long length = Math.min(RING_SIZE, RING_SIZE * PARTS_PER_BATCH / Math.max(1, allParts));
        long start = Integer.toUnsignedLong(databases.memory().eviction().advanceCursor((int) length));
        for (Keyspace keyspace : keyspaces) {
            for (int index = 0; index < KeySlot.SLOTS; index++) {
                int count = parts(keyspace.keyCounts(), index, onlyVolatile, isWanted);
                long offset = Integer.toUnsignedLong(index * GOLDEN_RATIO);
                long end = ((start + length) * count + offset) / RING_SIZE;
                for (long part = (start * count + offset) / RING_SIZE; part < end; part++) {
                    batch.add(new Part(keyspace.slot(index), (int) (part % count), count));
                }
            }
        }
    }

    private static int parts(KeyCounts counts, int slot, boolean onlyVolatile, IntPredicate isWanted) {
        boolean isSwept = counts.hasServedKeys(slot, onlyVolatile) && isWanted.test(slot);
        return isSwept ? Math.ceilDiv(counts.keys(slot), KEYS_PER_PART) : 0;
    }
}
