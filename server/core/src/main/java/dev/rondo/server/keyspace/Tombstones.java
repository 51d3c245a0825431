package dev.rondo.server.keyspace;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deletions of a slot, with their versions. After a split, they keep older values of the other side from coming
 * back.
 *
 * <p>This is a log in the order of the deletions. It is one array, because a full cache adds a tombstone for each
 * write. A tombstone has the version, the length of the key, and the key. Its position in the log stays the same while
 * older ones are dropped. Keys are only looked up while slots are merged. Guarded by the slot's lock.
 */
public final class Tombstones {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final byte[] EMPTY = {};

    /** Receives tombstones one by one. */
    public interface Visitor {
        /** Returns whether to continue. */
        boolean visit(byte[] key, long version);
    }

    private final TombstoneBudget tombstoneBudget;
    private byte[] log = EMPTY;
    private long start; // the position of the array's first byte
    private long first;
    private long end;
    private @Nullable Map<Key, Long> index; // only while slots are merged

    Tombstones(TombstoneBudget tombstoneBudget) {
        this.tombstoneBudget = tombstoneBudget;
    }

    /** The position of the oldest tombstone. */
    public long first() {
        return first;
    }

    /** The position of the next tombstone. */
    public long end() {
        return end;
    }

    /** See {@link TombstoneBudget#othersMayHaveMore}. */
    boolean mayOthersHaveMore() {
        return tombstoneBudget.mayOthersHaveMore();
    }

    void addTombstone(byte[] key, long version) {
        if (!tombstoneBudget.canHold(key.length)) {
            tombstoneBudget.droppedEarly(1);
            return;
        }
        append(key, version);
        tombstoneBudget.took(key.length);
        if (index != null) {
            index.merge(new Key(key), version, Math::max);
        }
        // Frees only about as much as the new tombstone takes, so the loop ends with that one at the latest. The budget
        // notices small changes late: waiting until it has room would empty this slot.
        long owedBytes = TombstoneBudget.bytesOf(key.length);
        while (owedBytes > 0 && tombstoneBudget.isOverfull()) {
            owedBytes -= TombstoneBudget.bytesOf(keyLength(first));
            tombstoneBudget.droppedEarly(1);
            dropFirst();
        }
        shrinkIfSparse();
    }

    private void append(byte[] key, long version) {
        int bytes = HEADER_BYTES + key.length;
        if (at(end) + bytes > log.length) {
            int neededBytes = usedBytes() + bytes;
            moveTo(neededBytes + neededBytes / 8 <= log.length ? log : new byte[neededBytes + neededBytes / 2]);
        }
        LONGS.set(log, at(end), version);
        INTS.set(log, at(end) + Long.BYTES, key.length);
        System.arraycopy(key, 0, log, at(end) + HEADER_BYTES, key.length);
        end += bytes;
    }

    /** The version of the last known deletion of the key; 0 if there is none. */
    long deletedAt(byte[] key) {
        if (first == end) {
            return 0;
        }
        if (index == null) {
            index = new HashMap<>();
            for (long position = first; position < end; position = after(position)) {
                index.merge(new Key(key(position)), version(position), Math::max);
            }
        }
        return index.getOrDefault(new Key(key), 0L);
    }

    /**
     * Visits the tombstones before the position {@code to}, and returns the position to continue with.
     *
     * @param from 0, or the result of the last call
     */
    public long visit(long from, long to, Visitor visitor) {
        long position = Math.max(from, first);
        boolean more = true;
        while (more && position < Math.min(to, end)) {
            more = visitor.visit(key(position), version(position));
            position = after(position);
        }
        return position < Math.min(to, end) ? position : to;
    }

    /** Drops tombstones, oldest first, up to the first one with at least this version. Returns how many it dropped. */
    int dropBefore(long version) {
        int dropped = 0;
        index = null;
        for (; first < end && version(first) < version; dropped++) {
            dropFirst();
        }
        shrinkIfSparse();
        return dropped;
    }

    void dropAll() {
        dropBefore(Long.MAX_VALUE);
    }

    private void dropFirst() {
        tombstoneBudget.gave(keyLength(first));
        first = after(first);
    }

    private void shrinkIfSparse() {
        if (usedBytes() < log.length / 2) {
            moveTo(first == end ? EMPTY : new byte[usedBytes() + usedBytes() / 2]);
        }
    }

    private void moveTo(byte[] array) {
        System.arraycopy(log, at(first), array, 0, usedBytes());
        log = array;
        start = first;
    }

    private int usedBytes() {
        return (int) (end - first);
    }

    private int at(long position) {
        return (int) (position - start);
    }

    private long version(long position) {
        return (long) LONGS.get(log, at(position));
    }

    private int keyLength(long position) {
        return (int) INTS.get(log, at(position) + Long.BYTES);
    }

    private byte[] key(long position) {
        return Arrays.copyOfRange(log, at(position) + HEADER_BYTES, at(after(position)));
    }

    private long after(long position) {
        return position + HEADER_BYTES + keyLength(position);
    }
}
