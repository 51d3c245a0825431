package dev.rondo.server.types.string;

import dev.rondo.server.encoding.StringBytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Uses bytes as an array of bits. The first bit is the highest bit of the first byte. Counting, searching and combining
 * process whole words. Pure functions.
 */
public final class Bitmap {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** Operands can have chunks of different sizes, so they are combined in blocks that stay in the cache. */
    private static final int BLOCK_BYTES = 8 * 1024;

    /** How {@link #combine} combines bitmaps. */
    public enum Operation {
        AND,
        OR,
        XOR,
        NOT,
        /** The bits that the first bitmap has, and no other one. */
        DIFF,
        /** The bits that another bitmap has, and not the first one. */
        DIFF1,
        /** The bits that the first bitmap has, and another one too. */
        ANDOR,
        /** The bits that exactly one bitmap has. */
        ONE;

        /** Whether the operation compares the first bitmap with the union of the others. */
        boolean comparesFirst() {
            return this == DIFF || this == DIFF1 || this == ANDOR;
        }

        /** The name in lower case. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private Bitmap() {}

    /** The bit at an index within the bytes. */
    public static boolean get(StringBytes bytes, long index) {
        return (bytes.get((int) (index >>> 3)) >> (7 - (index & 7)) & 1) != 0;
    }

    /** Sets or clears the bit at an index within the bytes. */
    public static void set(StringBytes bytes, long index, boolean bit) {
        int mask = 0x80 >> (index & 7);
        int at = (int) (index >>> 3);
        bytes.set(at, bit ? bytes.get(at) | mask : bytes.get(at) & ~mask);
    }

    // ---- counting ----

    /** The number of set bits from {@code from} (inclusive) to {@code to} (exclusive). */
    public static long count(StringBytes bytes, long from, long to) {
        if (from >= to) {
            return 0;
        }
        int first = (int) (from >>> 3);
        int last = (int) ((to - 1) >>> 3);
        int head = bytes.get(first) & head(from);
        if (first == last) {
            return Integer.bitCount(head & tail(to));
        }
        return Integer.bitCount(head)
                + countBytes(bytes, first + 1, last)
                + Integer.bitCount(bytes.get(last) & tail(to));
    }

    private static long countBytes(StringBytes bytes, int from, int to) {
        long count = 0;
        for (int at = from, run; at < to; at += run) {
            run = bytes.runAt(at, to);
            count += countInArray(bytes.arrayAt(at), bytes.offsetAt(at), bytes.offsetAt(at) + run);
        }
        return count;
    }

    private static long countInArray(byte[] bytes, int from, int to) {
        long count = 0;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            count += Long.bitCount((long) WORDS.get(bytes, at));
        }
        for (; at < to; at++) {
            count += Integer.bitCount(bytes[at] & 0xff);
        }
        return count;
    }

    /** A mask for the bits of a byte from the bit {@code from} on. */
    private static int head(long from) {
        return 0xff >> (from & 7);
    }

    /** A mask for the bits of a byte up to the last bit before {@code to}. */
    private static int tail(long to) {
        return (0xff << (7 - ((to - 1) & 7))) & 0xff;
    }

    // ---- searching ----

    /**
     * The first bit from {@code from} (inclusive) to {@code to} (exclusive) that equals {@code wanted}; -1 if there is
     * none.
     */
    public static long first(boolean wanted, StringBytes bytes, long from, long to) {
        if (from >= to) {
            return -1;
        }
        int flip = wanted ? 0 : -1; // turns the wanted bits into set bits
        int first = (int) (from >>> 3);
        int last = (int) ((to - 1) >>> 3);
        int head = (bytes.get(first) ^ flip) & head(from);
        if (first == last) {
            return inByte(first, head & tail(to));
        }
        if (head != 0) {
            return inByte(first, head);
        }
        long inner = firstInBytes(flip, bytes, first + 1, last);
        return inner >= 0 ? inner : inByte(last, (bytes.get(last) ^ flip) & tail(to));
    }

    private static long firstInBytes(int flip, StringBytes bytes, int from, int to) {
        for (int at = from, run; at < to; at += run) {
            run = bytes.runAt(at, to);
            int offset = bytes.offsetAt(at);
            long found = firstInArray(flip, bytes.arrayAt(at), offset, offset + run);
            if (found >= 0) {
                return found + 8L * (at - offset);
            }
        }
        return -1;
    }

    private static long firstInArray(int flip, byte[] bytes, int from, int to) {
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long word = (long) WORDS.get(bytes, at) ^ flip;
            if (word != 0) {
                return 8L * at + Long.numberOfLeadingZeros(word);
            }
        }
        for (; at < to; at++) {
            int rest = (bytes[at] ^ flip) & 0xff;
            if (rest != 0) {
                return inByte(at, rest);
            }
        }
        return -1;
    }

    private static long inByte(int at, int bits) {
        return bits == 0 ? -1 : 8L * at + Integer.numberOfLeadingZeros(bits) - 24;
    }

    // ---- combining ----

    /**
     * Combines one bitmap (NOT) or several. Shorter bitmaps are extended with clear bits.
     *
     * @param result as long as the longest operand
     */
    public static void combine(Operation operation, List<StringBytes> operands, StringBytes result) {
        byte[] block = new byte[Math.min(result.length(), BLOCK_BYTES)];
        byte[] other = new byte[block.length];
        byte[] mask = new byte[operation.comparesFirst() || operation == Operation.ONE ? block.length : 0];
        List<StringBytes> others = new ArrayList<>(operands.subList(1, operands.size()));
        others.sort(Comparator.comparingInt(StringBytes::length).reversed());
        for (int at = 0, count; at < result.length(); at += count) {
            count = Math.min(block.length, result.length() - at);
            Arrays.fill(block, operands.get(0).read(at, block), block.length, (byte) 0);
            Arrays.fill(mask, (byte) 0);
            for (StringBytes operand : others) {
                int length = operand.read(at, other);
                switch (operation) {
                    case AND -> and(block, other, length);
                    case OR -> or(block, other, length);
                    case XOR -> xor(block, other, length);
                    case ONE -> orNotingRepeats(block, mask, other, length);
                    default -> or(mask, other, length);
                }
                if (length == 0) {
                    break; // the shorter operands have ended too
                }
            }
            finish(operation, block, mask);
            result.write(at, StringBytes.of(block, 0, count));
        }
    }

    /** The mask is the union of all operands but the first. For ONE, it has the bits of several operands. */
    private static void finish(Operation operation, byte[] block, byte[] mask) {
        switch (operation) {
            case NOT, DIFF1 -> invert(block);
            case DIFF, ONE -> invert(mask);
            default -> {}
        }
        if (mask.length > 0) {
            and(block, mask, mask.length);
        }
    }

    // The compiler vectorizes each of these loops.

    private static void invert(byte[] result) {
        for (int i = 0; i < result.length; i++) {
            result[i] = (byte) ~result[i];
        }
    }

    private static void and(byte[] result, byte[] operand, int length) {
        for (int i = 0; i < length; i++) {
            result[i] &= operand[i];
        }
        Arrays.fill(result, length, result.length, (byte) 0);
    }

    private static void or(byte[] result, byte[] operand, int length) {
        for (int i = 0; i < length; i++) {
            result[i] |= operand[i];
        }
    }

    private static void xor(byte[] result, byte[] operand, int length) {
        for (int i = 0; i < length; i++) {
            result[i] ^= operand[i];
        }
    }

    private static void orNotingRepeats(byte[] result, byte[] repeats, byte[] operand, int length) {
        for (int i = 0; i < length; i++) {
            repeats[i] |= (byte) (result[i] & operand[i]);
            result[i] |= operand[i];
        }
    }
}
