package dev.rondo.server.types.string;

import dev.rondo.server.encoding.StringBytes;
import java.util.Locale;

/**
 * The type of an integer within a bitmap: its number of bits, and whether it is signed (two's complement). The integer
 * can start at any bit. Its highest bit comes first. Immutable.
 *
 * @param bits 1 to 64; at most 63 for an unsigned integer
 */
public record BitField(boolean signed, int bits) {
    /** What happens to a result that the type cannot hold. */
    public enum Overflow {
        /** The result keeps its lowest bits. */
        WRAP,
        /** The result becomes the nearest number that the type can hold. */
        SAT,
        /** The old number stays. */
        FAIL;

        /** The name in lower case. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static final int MAX_BITS = 64;

    /** Maximum number of bytes that a field touches. */
    private static final int MAX_BYTES = 9;

    public BitField {
        if (bits < 1 || bits > (signed ? MAX_BITS : MAX_BITS - 1)) {
            throw new IllegalArgumentException("no type of " + bits + " bits");
        }
    }

    // ---- in bytes ----

    /** Reads the number at a bit offset. Everything after the last byte counts as zero. */
    public long read(StringBytes bytes, long offset) {
        long first = offset >>> 3;
        int skipped = (int) (offset & 7);
        long word = 0;
        for (int i = 0; i < MAX_BYTES - 1; i++) {
            word = (word << 8) | byteAt(bytes, first + i);
        }
        if (skipped != 0) {
            word = (word << skipped) | (byteAt(bytes, first + MAX_BYTES - 1) >> (8 - skipped));
        }
        return signed ? word >> (64 - bits) : word >>> (64 - bits);
    }

    private static int byteAt(StringBytes bytes, long at) {
        return at < bytes.length() ? bytes.get((int) at) & 0xff : 0;
    }

    /** Writes the lowest bits of a number at a bit offset. The field must be within the bytes. */
    public void write(StringBytes bytes, long offset, long value) {
        long end = offset + bits;
        int at = (int) ((end - 1) >>> 3);
        int behind = (int) (7 - ((end - 1) & 7)); // bits of the last byte that don't belong to the field
        long rest = value;
        for (int left = bits; left > 0; at--) {
            int taken = Math.min(8 - behind, left);
            int mask = ((1 << taken) - 1) << behind;
            bytes.set(at, (bytes.get(at) & ~mask) | ((int) (rest << behind) & mask));
            rest >>>= taken;
            left -= taken;
            behind = 0;
        }
    }

    // ---- arithmetic ----

    /** The largest number. */
    public long most() {
        return (1L << (signed ? bits - 1 : bits)) - 1;
    }

    /** The smallest number. */
    public long least() {
        return signed ? -1L - most() : 0;
    }

    /**
     * Whether the sum of a number and an increment is too large (1) or too small (-1) for the type, or fits (0). The
     * number itself may be outside the type's range. As in Redis, a number far below a signed range counts as too large
     * if its distance from the upper end exceeds 64 bits.
     */
    public int overflow(long value, long increment) {
        return signed ? signedOverflow(value, increment) : unsignedOverflow(value, increment);
    }

    private int signedOverflow(long value, long increment) {
        long most = most();
        long least = least();
        boolean narrow = bits < MAX_BITS;
        if (value > most || (narrow || value >= 0 && increment > 0) && increment > most - value) {
            return 1;
        }
        return value < least || (narrow || value < 0 && increment < 0) && increment < least - value ? -1 : 0;
    }

    private int unsignedOverflow(long value, long increment) {
        boolean outside = value < 0 || value > most(); // as an unsigned number, a negative one is far above the range
        if (outside || increment > 0 && increment > most() - value) {
            return 1;
        }
        return increment < 0 && increment < -value ? -1 : 0;
    }

    /** The sum, adjusted if it overflows. The caller must handle {@link Overflow#FAIL}. */
    public long sum(long value, long increment, Overflow overflow) {
        int direction = overflow(value, increment);
        if (direction != 0 && overflow == Overflow.SAT) {
            return direction > 0 ? most() : least();
        }
        int unused = 64 - bits;
        long wrapped = (value + increment) << unused;
        return signed ? wrapped >> unused : wrapped >>> unused;
    }
}
