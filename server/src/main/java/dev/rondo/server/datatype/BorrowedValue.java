package dev.rondo.server.datatype;

import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.zset.PackedMembers;

/**
 * A small value in a part of somebody else's array. It can be {@linkplain Packing packed} into a new entry as it is,
 * without objects of its own in between. The object can be used for one value after the other.
 */
public final class BorrowedValue {
    private static final byte[] NOTHING = {};

    private final PackedMembers sorted = new PackedMembers(); // a sorted set is not packed as a listpack
    private Packing packing = Packing.BYTES;
    private byte[] array = NOTHING;
    private int from;
    private int to;
    private int elements; // of a collection

    /** Borrows the string {@code source[start..end)}. Returns false if it is too long, or could be a number. */
    public boolean borrowString(byte[] source, int start, int end) {
        return end - start > Ascii.MAX_LONG_DIGITS && borrow(Packing.BYTES, source, start, end);
    }

    /** As {@link #borrowSet}, for the fields and values of a hash. */
    public boolean borrowHash(byte[] source, int start, int end) {
        return borrowListpack(Packing.HASH, source, start, end) && elements % 2 == 0;
    }

    /**
     * Borrows the set in the listpack {@code source[start..end)}, which must have no duplicates. Returns false if the
     * listpack is too long, empty or damaged.
     */
    public boolean borrowSet(byte[] source, int start, int end) {
        return borrowListpack(Packing.SET, source, start, end);
    }

    /** As {@link #borrowSet}, for the only node of a list. It may have duplicates. */
    public boolean borrowList(byte[] source, int start, int end) {
        return borrowListpack(Packing.LIST, source, start, end);
    }

    /** As {@link #borrowSet}, for members and scores. It converts them, into an array that it uses again. */
    public boolean borrowSortedSet(byte[] source, int start, int end) {
        if (!borrowSet(source, start, end) || !sorted.replaceBy(array, from, elements)) {
            return false;
        }
        packing = Packing.ZSET;
        return packedBytes() <= Packing.MAX_BYTES;
    }

    private boolean borrowListpack(Packing kind, byte[] source, int start, int end) {
        if (!borrow(kind, source, start + Listpack.HEADER_BYTES, end - Listpack.TERMINATOR_BYTES)) {
            return false;
        }
        elements = Listpack.checkedCount(source, start, end);
        return elements > 0;
    }

    private boolean borrow(Packing kind, byte[] source, int start, int end) {
        packing = kind;
        array = source;
        from = start;
        to = end;
        return packedBytes() <= Packing.MAX_BYTES;
    }

    public Packing packing() {
        return packing;
    }

    /** The number of bytes that {@link #pack} writes. */
    public int packedBytes() {
        if (packing == Packing.ZSET) {
            return sorted.packedBytes();
        }
        return (packing == Packing.BYTES ? 0 : 1) + to - from;
    }

    /** Writes the value as {@link Packing#write} would. */
    public void pack(byte[] target, int at) {
        if (packing == Packing.ZSET) {
            sorted.pack(target, at);
            return;
        }
        int start = at;
        if (packing != Packing.BYTES) {
            target[start++] = (byte) elements;
        }
        System.arraycopy(array, from, target, start, to - from);
    }

    /** A string or {@link Value} that does not depend on the borrowed array. */
    public Object copy() {
        byte[] packed = new byte[packedBytes()];
        pack(packed, 0);
        return packing == Packing.BYTES ? packed : packing.read(packed, 0);
    }
}
