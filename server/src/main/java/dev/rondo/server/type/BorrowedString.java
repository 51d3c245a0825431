package dev.rondo.server.type;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;

/**
 * A string in a part of somebody else's array. It is short enough to be packed, and too long to be a number. So it can
 * be copied into a new entry as it is, without an array of its own in between. The object can be used for one
 * string after the other.
 */
public final class BorrowedString {
    private static final byte[] NOTHING = {};

    private byte[] array = NOTHING;
    private int from;
    private int length;

    /** Whether a string of this length qualifies. */
    public static boolean allows(int length) {
        return length > Ascii.MAX_LONG_DIGITS && length <= Packing.MAX_BYTES;
    }

    /** Makes this the string at {@code source[start..start + count)}. Its length must {@linkplain #allows qualify}. */
    public void borrow(byte[] source, int start, int count) {
        array = source;
        from = start;
        length = count;
    }

    public int length() {
        return length;
    }

    /** Copies the string into an array. */
    public void copyTo(byte[] target, int at) {
        System.arraycopy(array, from, target, at, length);
    }

    /** A copy of the string. */
    public byte[] toBytes() {
        return Arrays.copyOfRange(array, from, from + length);
    }
}
