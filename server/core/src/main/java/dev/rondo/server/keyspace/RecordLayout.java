package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.Packing;
import dev.rondo.server.slab.Slabs;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The bytes of a key in its slab. The format exists only in memory. Methods take the slab and the record's offset.
 *
 * <pre>
 *  8  version; in a record that has moved, its new handle
 *  8  expiry
 *  4  hash of the key
 *  4  LRU field
 *  4  view epoch
 *  4  shape: the length of the key (10 bits) and of the value (15), the form of the value (5), removed, moved
 *     the key, unless it is long
 *     the packed value, or an index in {@link ValueObjects}
 * </pre>
 */
final class RecordLayout {
    static final int HEADER_BYTES = 32;

    /** A longer key has its own array. */
    static final int MAX_KEY_BYTES = 1023;

    /** The form of a value that is an object. The form of a packed value is the id of its packing. */
    static final int OBJECT = Packing.IDS;
    /** The form of a record if both its key and its value are objects. */
    static final int LONG_KEY = OBJECT + 1;

    private static final int EXPIRY = 8;
    private static final int HASH = 16;
    private static final int LRU_FIELD = 20;
    private static final int VIEW_EPOCH = 24;
    private static final int SHAPE = 28;

    private static final int VALUE_SHIFT = 10;
    private static final int VALUE_MASK = (1 << 15) - 1;
    private static final int FORM_SHIFT = 25;
    private static final int FORM_MASK = (1 << 5) - 1;
    private static final int REMOVED = 1 << 30;
    private static final int MOVED = 1 << 31;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private RecordLayout() {}

    /** The length of a record. Each has room for an index, so that a collection can be unpacked in place. */
    static int length(int keyBytes, int valueBytes) {
        return HEADER_BYTES + keyBytes + Math.max(valueBytes, Integer.BYTES);
    }

    static boolean fits(int keyBytes, int valueBytes) {
        return keyBytes <= MAX_KEY_BYTES && valueBytes <= Slabs.MAX_LENGTH - HEADER_BYTES - keyBytes;
    }

    /** Writes all of a new record but its value and its view epoch. */
    static void begin(byte[] slab, int at, byte[] key, int hash) {
        setVersion(slab, at, 0);
        setExpireAtMs(slab, at, Entry.NO_EXPIRY);
        INTS.set(slab, at + HASH, hash);
        setLruField(slab, at, 0);
        setShape(slab, at, key.length, 0, 0);
        System.arraycopy(key, 0, slab, at + HEADER_BYTES, key.length);
    }

    static long version(byte[] slab, int at) {
        return (long) LONGS.get(slab, at);
    }

    static void setVersion(byte[] slab, int at, long version) {
        LONGS.set(slab, at, version);
    }

    static long expireAtMs(byte[] slab, int at) {
        return (long) LONGS.get(slab, at + EXPIRY);
    }

    static void setExpireAtMs(byte[] slab, int at, long atMs) {
        LONGS.set(slab, at + EXPIRY, atMs);
    }

    static int hash(byte[] slab, int at) {
        return (int) INTS.get(slab, at + HASH);
    }

    static int lruField(byte[] slab, int at) {
        return (int) INTS.get(slab, at + LRU_FIELD);
    }

    static void setLruField(byte[] slab, int at, int field) {
        INTS.set(slab, at + LRU_FIELD, field);
    }

    static int viewEpoch(byte[] slab, int at) {
        return (int) INTS.get(slab, at + VIEW_EPOCH);
    }

    static void setViewEpoch(byte[] slab, int at, int epoch) {
        INTS.set(slab, at + VIEW_EPOCH, epoch);
    }

    static int objectIndex(byte[] slab, int at) {
        return (int) INTS.get(slab, at + HEADER_BYTES + keyBytes(shape(slab, at)));
    }

    static void setObjectIndex(byte[] slab, int at, int index) {
        INTS.set(slab, at + HEADER_BYTES + keyBytes(shape(slab, at)), index);
    }

    static int shape(byte[] slab, int at) {
        return (int) INTS.get(slab, at + SHAPE);
    }

    static void setShape(byte[] slab, int at, int keyBytes, int valueBytes, int form) {
        assert keyBytes <= MAX_KEY_BYTES && valueBytes <= VALUE_MASK && form <= FORM_MASK;
        INTS.set(slab, at + SHAPE, keyBytes | valueBytes << VALUE_SHIFT | form << FORM_SHIFT);
    }

    static void markRemoved(byte[] slab, int at) {
        INTS.set(slab, at + SHAPE, shape(slab, at) | REMOVED);
    }

    static void markMoved(byte[] slab, int at, long newHandle) {
        INTS.set(slab, at + SHAPE, MOVED);
        LONGS.set(slab, at, newHandle);
    }

    static long newHandle(byte[] slab, int at) {
        return (long) LONGS.get(slab, at);
    }

    // ---- the parts of a shape ----

    static int keyBytes(int shape) {
        return shape & MAX_KEY_BYTES;
    }

    static int valueBytes(int shape) {
        return shape >>> VALUE_SHIFT & VALUE_MASK;
    }

    static int lengthOf(int shape) {
        return length(keyBytes(shape), valueBytes(shape));
    }

    static int form(int shape) {
        return shape >>> FORM_SHIFT & FORM_MASK;
    }

    static boolean hasObject(int shape) {
        return form(shape) >= OBJECT;
    }

    static boolean isRemoved(int shape) {
        return (shape & REMOVED) != 0;
    }

    static boolean hasMoved(int shape) {
        return (shape & MOVED) != 0;
    }
}
