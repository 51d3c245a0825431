package dev.rondo.server.type;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;

/**
 * A string in a part of somebody else's array. It is short enough to be packed, and too long to be a number. So it can
 * be copied into a new entry as it is, without an array of its own in between.
 */
public record BorrowedString(byte[] array, int from, int length) {
    /** Whether a string of this length qualifies. */
    public static boolean allows(int length) {
        return length > Ascii.MAX_LONG_DIGITS && length <= Packing.MAX_BYTES;
    }

    /** A copy of the string. */
    public byte[] toBytes() {
        return Arrays.copyOfRange(array, from, from + length);
    }
}
