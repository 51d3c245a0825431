package dev.rondo.server.encoding;

import dev.rondo.server.resp.Ascii;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The format of an element of a {@link Listpack}: encoding and data, then the length of both in 7-bit groups that are
 * read backwards. Pure functions of an array and the offset of an element.
 *
 * @see <a href="https://github.com/antirez/listpack/blob/master/listpack.md">Listpack specification</a>
 */
public final class ListpackElement {
    private static final int STRING_6_BITS = 0x80;
    private static final int INTEGER_13_BITS = 0xc0;
    private static final int STRING_12_BITS = 0xe0;
    private static final int STRING_32_BITS = 0xf0;
    private static final int INTEGER_16_BITS = 0xf1;
    private static final int INTEGER_24_BITS = 0xf2;
    private static final int INTEGER_32_BITS = 0xf3;
    private static final int INTEGER_64_BITS = 0xf4;

    /** Returned instead of the length of a damaged element. */
    static final int DAMAGED = -1;
    /** An element is at most this much longer than its value. */
    public static final int MAX_OVERHEAD_BYTES = 10;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private ListpackElement() {}

    // ---- reading ----

    /**
     * The length of a whole element that must end at or before {@code end}; {@link #DAMAGED} if it is damaged.
     *
     * @param isShort see {@link #shortBackLengthBytes}
     */
    static int checkedLength(byte[] bytes, int at, int end, boolean isShort) {
        int first = bytes[at] & 0xff;
        int shortData = 1 + (first & 0x3f);
        if ((first & 0xc0) == STRING_6_BITS && shortData < end - at && bytes[at + shortData] == shortData) {
            return shortData + 1; // most elements
        }
        if (first > INTEGER_64_BITS) {
            return DAMAGED;
        }
        int header = first < STRING_12_BITS ? 1 : first < STRING_32_BITS ? 2 : 5;
        if (first <= STRING_32_BITS && header > end - at) {
            return DAMAGED;
        }
        long data = dataLength(bytes, at);
        int back = isShort ? shortBackLengthBytes((int) data) : backLengthBytes((int) data);
        if (data <= 0 || data + back > end - at) {
            return DAMAGED;
        }
        int afterwards = at + (int) data + back;
        boolean endsInside = bytes[at + (int) data] >= 0; // otherwise it depends on the bytes before it
        return endsInside && backLength(bytes, afterwards) == data ? (int) data + back : DAMAGED;
    }

    /** The length of a whole element. */
    public static int length(byte[] bytes, int at) {
        int first = bytes[at] & 0xff;
        if ((first & 0xc0) == STRING_6_BITS) { // most elements
            return 2 + (first & 0x3f);
        }
        int data = (int) dataLength(bytes, at);
        return data + backLengthBytes(data);
    }

    /**
     * Whether {@code bytes} has the string from {@code start} on. There must be enough bytes. The last one is compared
     * first: members of the same length often differ only at their ends.
     */
    public static boolean matchesAt(byte[] string, byte[] bytes, int start) {
        int length = string.length;
        return length == 0
                || string[length - 1] == bytes[start + length - 1]
                        && Arrays.equals(bytes, start, start + length, string, 0, length);
    }

    /** The length of an element's encoding and data. */
    static long dataLength(byte[] bytes, int at) {
        int first = bytes[at] & 0xff;
        if (first < STRING_6_BITS) {
            return 1;
        }
        if (first < INTEGER_13_BITS) {
            return 1L + (first & 0x3f);
        }
        if (first < STRING_12_BITS) {
            return 2;
        }
        if (first < STRING_32_BITS) {
            return 2 + stringLength(bytes, at);
        }
        return switch (first) {
            case STRING_32_BITS -> 5L + stringLength(bytes, at);
            case INTEGER_16_BITS -> 3;
            case INTEGER_24_BITS -> 4;
            case INTEGER_32_BITS -> 5;
            default -> 9;
        };
    }

    /** Reads the length that ends before offset {@code at}, backwards; {@link #DAMAGED} if it is invalid. */
    static int backLength(byte[] bytes, int at) {
        long length = 0;
        for (int i = 1; i <= 5; i++) {
            int group = bytes[at - i] & 0xff;
            length |= (long) (group & 0x7f) << 7 * (i - 1);
            if (group < 0x80) {
                return length > Integer.MAX_VALUE ? DAMAGED : (int) length;
            }
        }
        return DAMAGED;
    }

    /** How many bytes it takes to store the length {@code data} after an element. The bounds are Redis 7's. */
    static int backLengthBytes(int data) {
        if (data <= 127) {
            return 1;
        }
        if (data < 16_383) {
            return 2;
        }
        if (data < 2_097_151) {
            return 3;
        }
        return data < 268_435_455 ? 4 : 5;
    }

    /** The same since Redis 8.8 and Valkey 9.1. They take a byte less for 2^14 - 1, 2^21 - 1 and 2^28 - 1. */
    static int shortBackLengthBytes(int data) {
        return (Integer.SIZE - Integer.numberOfLeadingZeros(data) + 6) / 7;
    }

    /** Whether an element is stored as an integer. */
    public static boolean isLong(byte[] bytes, int at) {
        int first = bytes[at] & 0xff;
        return first < STRING_6_BITS || first >= INTEGER_13_BITS && first < STRING_12_BITS || first > STRING_32_BITS;
    }

    /** The value of an element that passes {@link #isLong}. */
    public static long toLong(byte[] bytes, int at) {
        int first = bytes[at] & 0xff;
        if (first < STRING_6_BITS) {
            return first;
        }
        return switch (first) {
            case INTEGER_16_BITS -> signed(LittleEndian.read(bytes, at + 1, 2), 16);
            case INTEGER_24_BITS -> signed(LittleEndian.read(bytes, at + 1, 3), 24);
            case INTEGER_32_BITS -> signed(LittleEndian.read(bytes, at + 1, 4), 32);
            case INTEGER_64_BITS -> LittleEndian.read(bytes, at + 1, 8);
            default -> signed((first & 0x1fL) << 8 | bytes[at + 1] & 0xff, 13);
        };
    }

    private static long signed(long value, int bits) {
        return value << 64 - bits >> 64 - bits;
    }

    /** As {@link LittleEndian#read}, for a number with a sign. */
    public static long signedLittleEndian(byte[] bytes, int at, int count) {
        long bits = at <= bytes.length - Long.BYTES ? (long) LONGS.get(bytes, at) : LittleEndian.read(bytes, at, count);
        return signed(bits, Byte.SIZE * count);
    }

    /** The smallest number of bytes from which {@link #signedLittleEndian} can read the value: 1 to 8. */
    public static int signedLength(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value : value)) / Byte.SIZE + 1;
    }

    /** The length of a string, for an element that is not an integer. */
    public static long stringLength(byte[] bytes, int at) {
        int first = bytes[at] & 0xff;
        if (first < INTEGER_13_BITS) {
            return first & 0x3f;
        }
        return first < STRING_32_BITS ? (first & 0xf) << 8 | bytes[at + 1] & 0xff : LittleEndian.read(bytes, at + 1, 4);
    }

    /** The offset of a string, for an element that is not an integer. */
    public static int stringStart(byte[] bytes, int at) {
        int first = bytes[at] & 0xff;
        if (first < INTEGER_13_BITS) {
            return at + 1;
        }
        return first < STRING_32_BITS ? at + 2 : at + 5;
    }

    // ---- writing ----

    /** The number of bytes that a value takes as an element. */
    static int encodedLength(byte[] value) {
        int data = Ascii.isLong(value) ? integerBytes(Ascii.toLong(value)) : stringBytes(value.length);
        return data + backLengthBytes(data);
    }

    /** The same for an integer. */
    static int encodedLength(long value) {
        int data = integerBytes(value);
        return data + backLengthBytes(data);
    }

    private static int stringBytes(int length) {
        if (length < 64) {
            return 1 + length;
        }
        return Math.addExact(length, length < 4096 ? 2 : 5);
    }

    private static int integerBytes(long value) {
        if (value >= 0 && value < 128) {
            return 1;
        }
        if (fits(value, 13)) {
            return 2;
        }
        if (fits(value, 16)) {
            return 3;
        }
        if (fits(value, 24)) {
            return 4;
        }
        return fits(value, 32) ? 5 : 9;
    }

    private static boolean fits(long value, int bits) {
        return signed(value, bits) == value;
    }

    /** Writes an element, and returns its end. There must be room for {@link #encodedLength}. */
    public static int write(byte[] bytes, int at, byte[] value) {
        return write(bytes, at, value, 0, value.length);
    }

    /** The same for the value {@code source[from..to)}. */
    public static int write(byte[] bytes, int at, byte[] source, int from, int to) {
        return Ascii.isLong(source, from, to)
                ? write(bytes, at, Ascii.toLong(source, from, to))
                : writeBackLength(bytes, at, writeString(bytes, at, source, from, to - from));
    }

    /** The same for an integer. */
    public static int write(byte[] bytes, int at, long value) {
        return writeBackLength(bytes, at, writeInteger(bytes, at, value));
    }

    private static int writeBackLength(byte[] bytes, int at, int data) {
        return writeBackLength(bytes, at, data, backLengthBytes(data));
    }

    static int writeBackLength(byte[] bytes, int at, int data, int groups) {
        if (groups == 1) { // most elements
            bytes[at + data] = (byte) data;
            return at + data + 1;
        }
        for (int i = 1; i <= groups; i++) { // lowest group last; bit 7 is set in all but the first byte
            bytes[at + data + groups - i] = (byte) (data >>> 7 * (i - 1) & 0x7f | (i == groups ? 0 : 0x80));
        }
        return at + data + groups;
    }

    private static int writeInteger(byte[] bytes, int at, long value) {
        int length = integerBytes(value);
        switch (length) {
            case 1 -> bytes[at] = (byte) value;
            case 2 -> {
                bytes[at] = (byte) (INTEGER_13_BITS | value >>> 8 & 0x1f);
                bytes[at + 1] = (byte) value;
            }
            default -> {
                bytes[at] = (byte) (length == 9 ? INTEGER_64_BITS : INTEGER_16_BITS + length - 3);
                writeLittleEndian(bytes, at + 1, value, length - 1);
            }
        }
        return length;
    }

    private static int writeString(byte[] bytes, int at, byte[] source, int from, int length) {
        int data = stringBytes(length);
        if (length < 64) {
            bytes[at] = (byte) (STRING_6_BITS | length);
        } else if (length < 4096) {
            bytes[at] = (byte) (STRING_12_BITS | length >>> 8);
            bytes[at + 1] = (byte) length;
        } else {
            bytes[at] = (byte) STRING_32_BITS;
            writeLittleEndian(bytes, at + 1, length, 4);
        }
        System.arraycopy(source, from, bytes, at + data - length, length);
        return data;
    }

    public static void writeLittleEndian(byte[] bytes, int at, long value, int length) {
        for (int i = 0; i < length; i++) {
            bytes[at + i] = (byte) (value >>> 8 * i);
        }
    }
}
