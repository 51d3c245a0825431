package dev.rondo.server.modules.filters;

import dev.rondo.server.encoding.FilterDefaults;
import dev.rondo.server.rdb.RdbFormatException;

/**
 * The dimensions of a Cuckoo filter.
 *
 * @param buckets those of the first layer; a power of two
 * @param maxIterations the number of fingerprints that one insertion may move
 * @param expansion the factor between the sizes of two layers: a power of two, or 0 if the filter must not grow
 */
record CuckooShape(int buckets, int bucketSize, int maxIterations, int expansion) {
    static final int MAX_LAYERS = 4096;

    /** Rounds up what a client has asked for. */
    static CuckooShape forCapacity(long capacity, int bucketSize, int maxIterations, int expansion) {
        return new CuckooShape(powerOfTwo(capacity / bucketSize), bucketSize, maxIterations, powerOfTwo(expansion));
    }

    private static int powerOfTwo(long least) {
        return (int) (least == 0 ? 0 : Long.highestOneBit(2 * least - 1));
    }

    /** Checks the dimensions of a filter from outside. */
    static CuckooShape checked(long layers, long buckets, long bucketSize, long maxIterations, long expansion)
            throws RdbFormatException {
        Fields.check(Long.bitCount(buckets) == 1 && Long.bitCount(expansion) <= 1, "dimensions");
        CuckooShape shape = new CuckooShape(
                Fields.positive(buckets, Table.MAX_BYTES, "dimensions"),
                Fields.positive(bucketSize, FilterDefaults.MAX_BUCKET_SIZE, "bucket size"),
                Fields.positive(maxIterations, FilterDefaults.MAX_ITERATIONS, "iterations"),
                (int) Fields.inRange(expansion, 0, FilterDefaults.MAX_EXPANSION, "expansion"));
        Fields.check(shape.allows(layers), "number of layers");
        return shape;
    }

    boolean allows(long layers) {
        return layers >= 1
                && layers <= (expansion == 0 ? 1 : MAX_LAYERS)
                && bytesOf((int) layers - 1) <= Table.MAX_BYTES;
    }

    /** The length of a layer's table; {@link Long#MAX_VALUE} at most. */
    long bytesOf(int layer) {
        return (long) Math.scalb((double) buckets * bucketSize, layer * Integer.numberOfTrailingZeros(expansion));
    }
}
