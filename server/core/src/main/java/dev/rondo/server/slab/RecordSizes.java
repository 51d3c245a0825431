package dev.rondo.server.slab;

import java.util.stream.IntStream;

/**
 * The sizes that records can have, with their headers. A size is about 3 % above the one before it, and then rounded
 * up as far as the same number of records still fits into a slab.
 */
final class RecordSizes {
    static final int ALIGNMENT = 8;
    /** A slab has at least four records. With fewer, the sizes would be too far apart. */
    static final int MAX_BYTES = Slab.USABLE_BYTES / 4 & -ALIGNMENT;

    private static final int MIN_BYTES = 32;
    private static final int GROWTH_DIVISOR = 32;
    private static final int[] SIZES = IntStream.iterate(MIN_BYTES, size -> size <= MAX_BYTES, RecordSizes::after)
            .toArray();
    private static final byte[] CLASSES = classes();

    private RecordSizes() {}

    private static int after(int size) {
        int wanted = (size + size / GROWTH_DIVISOR + ALIGNMENT - 1) & -ALIGNMENT;
        return Slab.USABLE_BYTES / (Slab.USABLE_BYTES / wanted) & -ALIGNMENT;
    }

    private static byte[] classes() {
        byte[] classes = new byte[MAX_BYTES / ALIGNMENT + 1];
        byte sizeClass = 0;
        for (int i = 0; i < classes.length; i++) {
            if (i * ALIGNMENT > SIZES[sizeClass]) {
                sizeClass++;
            }
            classes[i] = sizeClass;
        }
        return classes;
    }

    static int count() {
        return SIZES.length;
    }

    static int bytesOf(int sizeClass) {
        return SIZES[sizeClass];
    }

    /** The smallest class with room for a header and {@code length} bytes. */
    static int classFor(int length) {
        if (length < 0 || length > MAX_BYTES - Slab.HEADER_BYTES) {
            throw new IllegalArgumentException("A record can't have " + length + " bytes");
        }
        return CLASSES[(Slab.HEADER_BYTES + length + ALIGNMENT - 1) / ALIGNMENT];
    }
}
