package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.DataType;

/**
 * What differs between the Bloom filters of Redis and Valkey: hashes, dimensions and the RDB form. A filter does not
 * know its items, so it can never change its scheme. Immutable.
 */
sealed interface BloomScheme permits RedisBloom, ValkeyBloom {
    /** The bits of one item. */
    @FunctionalInterface
    interface Probes {
        /** The index of the item's next bit in the table of a layer that uses so many bits. */
        long bit(int number, long bits);
    }

    DataType<?> type();

    Probes hash(byte[] item);

    /** The factor between the error rates of two layers. */
    double tightening();

    /** The factor between the error rate that a client asks for and that of the first layer. */
    double firstTightening(long expansion);

    BloomShape shape(long capacity, double errorRate);

    BloomLayer emptyLayer(BloomShape shape);

    void save(BloomFilter filter, FieldWriter out);

    default BloomShape shapeAfter(BloomShape last, long expansion) {
        return shape((long) ((double) last.capacity() * expansion), last.errorRate() * tightening());
    }

    /** The capacity up to which a filter can grow, if there is enough memory. */
    default long maxCapacity(BloomShape first, long expansion) {
        long sum = 0;
        BloomShape shape = first;
        for (int i = 0; i < BloomFilter.MAX_LAYERS && shape.isValid(); i++) {
            sum += shape.capacity();
            shape = shapeAfter(shape, expansion);
        }
        return sum;
    }
}
