package dev.rondo.server.resp;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Conversions between numbers, words and their ASCII bytes that neither allocate more than the result nor throw. */
public final class Ascii {
    /** The longest decimal form of a 64-bit integer: a sign and 19 digits. */
    public static final int MAX_LONG_DIGITS = 20;

    private static final int MAX_QUOTED_BYTES = 200;
    private static final byte[] MIN_LONG = bytes("-9223372036854775808");

    /** 1, 10, 100 and so on, as far as they fit into a long. */
    private static final long[] POWERS_OF_TEN = powersOfTen();
    /** "00", "01" and so on up to "99", back to back. */
    private static final byte[] PAIRS = pairs();

    private Ascii() {}

    private static long[] powersOfTen() {
        long[] powers = new long[MAX_LONG_DIGITS - 1];
        for (int i = 0; i < powers.length; i++) {
            powers[i] = i == 0 ? 1 : 10 * powers[i - 1];
        }
        return powers;
    }

    private static byte[] pairs() {
        byte[] pairs = new byte[2 * 100];
        for (int i = 0; i < 100; i++) {
            pairs[2 * i] = (byte) ('0' + i / 10);
            pairs[2 * i + 1] = (byte) ('0' + i % 10);
        }
        return pairs;
    }

    /** The Latin-1 bytes of {@code text}: one byte for each char. */
    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** One char for each byte, so that any bytes survive the round trip. */
    public static String string(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** The UTF-8 of a setting or a path, with one char for each byte, as the strings of replies have it. */
    public static String utf8(String text) {
        return string(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Like {@link #string}, but ends before the first zero byte, as C strings do, and so Redis's error messages. */
    public static String cString(byte[] bytes) {
        int length = 0;
        while (length < bytes.length && bytes[length] != 0) {
            length++;
        }
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }

    public static byte lower(byte b) {
        return b >= 'A' && b <= 'Z' ? (byte) (b | 0x20) : b;
    }

    /** Whether {@code bytes} is {@code lowerCaseWord}, whatever its case. */
    public static boolean equalsIgnoreCase(byte[] bytes, String lowerCaseWord) {
        int length = lowerCaseWord.length();
        if (bytes.length != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (lower(bytes[i]) != lowerCaseWord.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** The number of bytes of the decimal form of {@code value}. */
    public static int length(long value) {
        if (value == Long.MIN_VALUE) {
            return MAX_LONG_DIGITS;
        }
        long size = Math.abs(value) | 1; // this gives 0 one digit, and changes no other length
        // 1233 / 4096 is about log10(2). So this is the number of digits, or one less.
        int digits = (Long.SIZE - Long.numberOfLeadingZeros(size)) * 1233 >>> 12;
        return digits + (size >= POWERS_OF_TEN[digits] ? 1 : 0) + (value < 0 ? 1 : 0);
    }

    /** Writes the decimal form of {@code value} at {@code offset} and returns the offset behind it. */
    public static int write(long value, byte[] target, int offset) {
        if (value == Long.MIN_VALUE) {
            System.arraycopy(MIN_LONG, 0, target, offset, MIN_LONG.length);
            return offset + MIN_LONG.length;
        }
        int end = offset + length(value);
        int at = end;
        long rest = Math.abs(value);
        while (rest >= 10) {
            long quotient = rest / 100;
            int pair = 2 * (int) (rest - quotient * 100);
            target[--at] = PAIRS[pair + 1];
            target[--at] = PAIRS[pair];
            rest = quotient;
        }
        if (rest > 0 || value == 0) {
            target[--at] = (byte) ('0' + (int) rest);
        }
        if (value < 0) {
            target[--at] = '-';
        }
        return end;
    }

    /** The decimal form of {@code value}. */
    public static byte[] decimal(long value) {
        byte[] result = new byte[length(value)];
        write(value, result, 0);
        return result;
    }

    /**
     * Whether {@code bytes[from..to)} is a canonical 64-bit decimal integer: no blanks, no plus, no leading zeros, no
     * "-0" (the rule of Redis's string2ll).
     */
    public static boolean isLong(byte[] bytes, int from, int to) {
        int length = to - from;
        if (length <= 0 || length > MAX_LONG_DIGITS) {
            return false;
        }
        int at = from;
        boolean negative = bytes[at] == '-';
        if (negative && ++at == to) {
            return false;
        }
        if (bytes[at] == '0') {
            return length == 1;
        }
        long value = 0; // negative, since there is one more negative number than positive ones
        for (; at < to; at++) {
            int digit = bytes[at] - '0';
            if (digit < 0 || digit > 9 || value < Long.MIN_VALUE / 10) {
                return false;
            }
            value = value * 10;
            if (value < Long.MIN_VALUE + digit) {
                return false;
            }
            value -= digit;
        }
        return negative || value != Long.MIN_VALUE;
    }

    /** See {@link #isLong(byte[], int, int)}. */
    public static boolean isLong(byte[] bytes) {
        return isLong(bytes, 0, bytes.length);
    }

    /** The value of bytes for which {@link #isLong(byte[], int, int)} holds. */
    public static long toLong(byte[] bytes, int from, int to) {
        boolean negative = bytes[from] == '-';
        long value = 0;
        for (int at = negative ? from + 1 : from; at < to; at++) {
            value = value * 10 - (bytes[at] - '0');
        }
        return negative ? value : -value;
    }

    /** See {@link #toLong(byte[], int, int)}. */
    public static long toLong(byte[] bytes) {
        return toLong(bytes, 0, bytes.length);
    }

    /** As the other method, for a key in a message. */
    public static String quoted(byte[] text) {
        return quoted(text, MAX_QUOTED_BYTES);
    }

    /** The text in quotes, as redis-cli reads it. Three dots follow if it was cut at {@code maxBytes}. */
    public static String quoted(byte[] text, int maxBytes) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < Math.min(text.length, maxBytes); i++) {
            quoted.append(escaped((char) (text[i] & 0xff)));
        }
        return quoted.append(text.length > maxBytes ? "\"..." : "\"").toString();
    }

    /** How Redis writes a byte between quotes. */
    public static String escaped(char c) {
        return switch (c) {
            case '\\', '"' -> "\\" + c;
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            case 7 -> "\\a";
            case '\b' -> "\\b";
            default ->
                c >= ' ' && c <= '~'
                        ? String.valueOf(c)
                        : "\\x" + HexFormat.of().toHexDigits((byte) c);
        };
    }
}
