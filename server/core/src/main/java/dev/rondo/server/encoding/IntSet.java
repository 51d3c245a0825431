package dev.rondo.server.encoding;

import static dev.rondo.server.encoding.ListpackElement.signedLength;
import static dev.rondo.server.encoding.ListpackElement.signedLittleEndian;
import static dev.rondo.server.encoding.ListpackElement.writeLittleEndian;

import java.util.Arrays;

/**
 * A set of integers as a sorted array: the compact encoding of sets that contain only integers. Each number takes as
 * many bytes as the longest one has needed, and at least two, as in Redis. A change moves all larger numbers.
 */
public final class IntSet implements Packable {
    private static final int MIN_WIDTH = 2;
    private static final byte[] NO_BYTES = {};

    private byte[] bytes;
    private int width; // bytes of each number
    private int size;

    public IntSet() {
        this(NO_BYTES, MIN_WIDTH, 0);
    }

    private IntSet(byte[] bytes, int width, int size) {
        this.bytes = bytes;
        this.width = width;
        this.size = size;
    }

    /** A set of these numbers, which must be strictly ascending. */
    public static IntSet ofSorted(long[] sorted) {
        int width = sorted.length == 0 ? MIN_WIDTH : Math.max(widthOf(sorted[0]), widthOf(sorted[sorted.length - 1]));
        byte[] bytes = new byte[Math.multiplyExact(sorted.length, width)];
        for (int i = 0; i < sorted.length; i++) {
            writeLittleEndian(bytes, i * width, sorted[i], width);
        }
        return new IntSet(bytes, width, sorted.length);
    }

    /** A copy of what {@link #pack} has written to {@code source[from..to)}. */
    public static IntSet unpack(byte[] source, int from, int to) {
        return new IntSet(Packable.copyOut(source, from + 1, to), source[from], (to - from - 1) / source[from]);
    }

    private static int widthOf(long value) {
        return Math.max(MIN_WIDTH, signedLength(value));
    }

    public int size() {
        return size;
    }

    /** The number at this rank, in ascending order. */
    public long get(int index) {
        return signedLittleEndian(bytes, offset(index), width);
    }

    private int offset(int index) {
        return index * width;
    }

    public boolean contains(long value) {
        int index = countBelow(value);
        return index < size && get(index) == value;
    }

    private int countBelow(long value) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = low + high >>> 1;
            if (get(middle) < value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Adds a number and returns whether it is new. */
    public boolean add(long value) {
        int index = countBelow(value);
        if (index < size && get(index) == value) {
            return false;
        }
        if (widthOf(value) > width || offset(size + 1) > bytes.length) {
            reallocate(Math.max(width, widthOf(value)));
        }
        System.arraycopy(bytes, offset(index), bytes, offset(index + 1), (size - index) * width);
        writeLittleEndian(bytes, offset(index), value, width);
        size++;
        return true;
    }

    /** Removes a number and returns whether it was present. */
    public boolean remove(long value) {
        int index = countBelow(value);
        if (index == size || get(index) != value) {
            return false;
        }
        if ((size + Long.BYTES) * width < bytes.length / 4) {
            reallocate(width);
        }
        size--;
        System.arraycopy(bytes, offset(index + 1), bytes, offset(index), (size - index) * width);
        return true;
    }

    /** Moves the numbers to a new array, which has room for some more. */
    private void reallocate(int newWidth) {
        byte[] target = new byte[Math.multiplyExact(size + size / 8 + 4, newWidth)];
        if (newWidth == width) {
            System.arraycopy(bytes, 0, target, 0, size * width);
        } else {
            for (int i = 0; i < size; i++) {
                writeLittleEndian(target, i * newWidth, get(i), newWidth);
            }
        }
        bytes = target;
        width = newWidth;
    }

    public IntSet copy() {
        return new IntSet(Arrays.copyOf(bytes, offset(size)), width, size);
    }

    @Override
    public int packedBytes() {
        return 1 + size * width;
    }

    @Override
    public void pack(byte[] target, int at) {
        target[at] = (byte) width;
        System.arraycopy(bytes, 0, target, at + 1, size * width);
    }

    /** The length of the present array. */
    public int allocatedBytes() {
        return bytes.length;
    }
}
