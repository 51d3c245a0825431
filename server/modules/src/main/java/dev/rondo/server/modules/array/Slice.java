package dev.rondo.server.modules.array;

import java.util.Arrays;

/**
 * 64 neighbouring positions of an array. Immutable, so that copies of the array can share it.
 *
 * @param used a bit for each position that has an element
 * @param elements those of the used positions, in their order
 */
record Slice(long used, byte[][] elements) {
    static final int POSITIONS = Long.SIZE;
    static final Slice EMPTY = new Slice(0, new byte[0][]);

    /** The number of the slice that has an index. It is never negative. */
    static long numberOf(long index) {
        return index >>> 6;
    }

    /** The bit of an index in its slice. */
    static long bitOf(long index) {
        return 1L << (int) (index & POSITIONS - 1);
    }

    /** The bits of a slice for the indexes from {@code low} to {@code high}. The range must touch the slice. */
    static long bitsOf(long number, long low, long high) {
        long fromLow = number == numberOf(low) ? -bitOf(low) : -1;
        long upToHigh = number == numberOf(high) ? 2 * bitOf(high) - 1 : -1;
        return fromLow & upToHigh;
    }

    static long indexOf(long number, long bit) {
        return number * POSITIONS + Long.numberOfTrailingZeros(bit);
    }

    boolean has(long bit) {
        return (used & bit) != 0;
    }

    /** The element of a used position. */
    byte[] get(long bit) {
        return elements[rankOf(bit)];
    }

    Slice with(long bit, byte[] element) {
        int rank = rankOf(bit);
        byte[][] next = Arrays.copyOf(elements, Long.bitCount(used | bit));
        if (!has(bit)) {
            System.arraycopy(elements, rank, next, rank + 1, elements.length - rank);
        }
        next[rank] = element;
        return new Slice(used | bit, next);
    }

    /** A slice with only those elements that have one of these bits. */
    Slice select(long bits) {
        long left = used & bits;
        byte[][] kept = new byte[Long.bitCount(left)][];
        for (int i = 0; i < kept.length; i++) {
            kept[i] = get(Long.lowestOneBit(left));
            left &= left - 1;
        }
        return new Slice(used & bits, kept);
    }

    private int rankOf(long bit) {
        return Long.bitCount(used & bit - 1);
    }
}
