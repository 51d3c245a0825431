package dev.rondo.server.modules.filters;

import dev.rondo.server.rdb.RdbFormatException;

/**
 * The dimensions of one layer of a Bloom filter. Nothing may be allocated for it unless it {@link #isValid}.
 *
 * @param hashes the number of bits that each item sets
 * @param bits the number of bits that are in use
 * @param bytes the length of the table
 */
record BloomShape(long capacity, double errorRate, long hashes, long bits, long bytes) {
    /** The sum for all layers fits into a long. */
    static final long MAX_CAPACITY = 1L << 48;

    /** The lowest error rate needs 1,075. */
    private static final int MAX_HASHES = 1100;

    private static final int OBJECT_BYTES = 96;

    boolean isValid() {
        return capacity >= 1
                && capacity <= MAX_CAPACITY
                && Fields.isFraction(errorRate)
                && hashes >= 1
                && hashes <= MAX_HASHES
                && bytes >= 1
                && bytes <= Table.MAX_BYTES
                && bits >= 1
                && bits <= bytes * Byte.SIZE;
    }

    /** Checks a layer from outside. */
    void check(long items) throws RdbFormatException {
        Fields.check(isValid(), "dimensions");
        Fields.check(items >= 0 && items <= capacity, "number of items");
    }

    long footprintBytes() {
        return OBJECT_BYTES + Table.footprintBytes(bytes);
    }
}
