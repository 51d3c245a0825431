package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.encoding.MurmurHash;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** The Bloom filters of Redis. They derive all bits of an item from two MurmurHash2 values. */
enum RedisBloom implements BloomScheme {
    HASH_64,
    /** Only in filters from the first releases of the module. */
    HASH_32;

    private static final long SEED_64 = 0xc6a4a7935bd1e995L;
    private static final int SEED_32 = 0x9747b28c;

    // Redis rounds these to 15 digits. It refuses a layer if they give another number of hashes.
    private static final double LN_2 = 0.693147180559945;
    private static final double LN_2_SQUARED = 0.480453013918201;

    private static final int FLAG_ANY_SIZE = 1;
    private static final int FLAG_HASH_64 = 4;
    private static final int FLAG_NONSCALING = 8;
    private static final int ALL_FLAGS = 15;

    private static final int VERSION_WITH_BITS = 1;
    private static final int VERSION_WITH_FLAGS = 2;
    private static final int VERSION_WITH_EXPANSION = 4;
    private static final int USUAL_EXPANSION = 2;

    private static final int HEADER_BYTES = 20;
    private static final int LAYER_HEADER_BYTES = 53;

    @Override
    public DataType<?> type() {
        return FilterType.BLOOM;
    }

    @Override
    public Probes hash(byte[] item) {
        long start = this == HASH_64 ? MurmurHash.hash64(item, SEED_64) : MurmurHash.hash32(item, SEED_32);
        long step = this == HASH_64 ? MurmurHash.hash64(item, start) : MurmurHash.hash32(item, (int) start);
        return (number, bits) -> Long.remainderUnsigned(start + number * step, bits);
    }

    @Override
    public double tightening() {
        return 0.5;
    }

    @Override
    public double firstTightening(long expansion) {
        return expansion == BloomFilter.NO_EXPANSION ? 1 : tightening();
    }

    @Override
    public BloomShape shape(long capacity, double errorRate) {
        double perItem = bitsPerItem(errorRate);
        long words = ((long) (capacity * perItem) - 1) / Long.SIZE + 1;
        return new BloomShape(
                capacity, errorRate, (long) Math.ceil(LN_2 * perItem), words * Long.SIZE, words * Long.BYTES);
    }

    private static double bitsPerItem(double errorRate) {
        return -StrictMath.log(errorRate) / LN_2_SQUARED;
    }

    @Override
    public BloomLayer emptyLayer(BloomShape shape) {
        return new BloomLayer(shape, Table.ofZeros(shape.bytes()), 0);
    }

    // ---- the RDB form ----

    @Override
    public void save(BloomFilter filter, FieldWriter out) {
        out.writeLong(filter.size());
        out.writeLong(filter.layers().size());
        out.writeLong(flagsOf(filter));
        out.writeLong(savedExpansion(filter));
        for (BloomLayer layer : filter.layers()) {
            BloomShape shape = layer.shape();
            out.writeLong(shape.capacity());
            out.writeDouble(shape.errorRate());
            out.writeLong(shape.hashes());
            out.writeDouble(bitsPerItem(shape.errorRate()));
            out.writeLong(shape.bits());
            out.writeLong(0); // see usedBits
            out.writeString(layer.table().bytes());
            out.writeLong(layer.items());
        }
    }

    private static int flagsOf(BloomFilter filter) {
        return FLAG_ANY_SIZE
                | (filter.scheme() == HASH_64 ? FLAG_HASH_64 : 0)
                | (filter.expansion() == BloomFilter.NO_EXPANSION ? FLAG_NONSCALING : 0);
    }

    private static long savedExpansion(BloomFilter filter) {
        return filter.expansion() == BloomFilter.NO_EXPANSION ? USUAL_EXPANSION : filter.expansion();
    }

    static BloomFilter load(ModuleReader in) throws RdbFormatException {
        long items = in.readLong();
        int count = Fields.positive(in.readLong(), BloomFilter.MAX_LAYERS, "number of layers");
        long flags = in.version() >= VERSION_WITH_FLAGS ? in.readLong() : 0;
        long expansion = in.version() >= VERSION_WITH_EXPANSION ? in.readLong() : USUAL_EXPANSION;
        List<BloomLayer> layers = new ArrayList<>();
        while (layers.size() < count) {
            layers.add(loadLayer(in));
        }
        return filterOf(items, flags, expansion, layers);
    }

    private static BloomLayer loadLayer(ModuleReader in) throws RdbFormatException {
        long capacity = in.readLong();
        double errorRate = in.readDouble();
        long hashes = in.readLong();
        double perItem = in.readDouble();
        long bits = in.version() >= VERSION_WITH_BITS
                ? usedBits(in.readLong(), in.readLong())
                : (long) (capacity * perItem);
        Table table = Table.load(in);
        long items = in.readLong();
        BloomShape shape = new BloomShape(capacity, errorRate, hashes, bits, table.length());
        shape.check(items);
        return new BloomLayer(shape, table, items);
    }

    /** Old filters give their size as a power of two. */
    private static long usedBits(long bits, long exponent) throws RdbFormatException {
        return exponent == 0 ? bits : 1L << Fields.positive(exponent, Long.SIZE - 1, "dimensions");
    }

    private static BloomFilter filterOf(long items, long flags, long expansion, List<BloomLayer> layers)
            throws RdbFormatException {
        Fields.check((flags & ~ALL_FLAGS) == 0, "options");
        Fields.check(expansion >= 0 && expansion <= BloomFilter.MAX_EXPANSION, "expansion");
        BloomFilter filter = new BloomFilter(
                (flags & FLAG_HASH_64) == 0 ? HASH_32 : HASH_64,
                (flags & FLAG_NONSCALING) == 0 ? expansion : BloomFilter.NO_EXPANSION,
                layers);
        Fields.check(filter.size() == items, "number of items");
        return filter;
    }

    // ---- the first chunk of BF.SCANDUMP ----

    static byte[] header(BloomFilter filter) {
        int count = filter.layers().size();
        byte[] header = new byte[HEADER_BYTES + count * LAYER_HEADER_BYTES];
        ByteBuffer out = Fields.littleEndian(header);
        out.putLong(filter.size()).putInt(count).putInt(flagsOf(filter)).putInt((int) savedExpansion(filter));
        for (BloomLayer layer : filter.layers()) {
            BloomShape shape = layer.shape();
            out.putLong(shape.bytes()).putLong(shape.bits()).putLong(layer.items());
            out.putDouble(shape.errorRate()).putDouble(bitsPerItem(shape.errorRate()));
            out.putInt((int) shape.hashes()).putLong(shape.capacity()).put((byte) 0);
        }
        return header;
    }

    /** Returns a filter without bits. Tells {@code room} the bytes of all layers before it allocates any. */
    static BloomFilter ofHeader(byte[] header, LongConsumer room) throws RdbFormatException {
        Fields.check(header.length >= HEADER_BYTES, "header");
        ByteBuffer in = Fields.littleEndian(header);
        long items = in.getLong();
        int count = Fields.positive(in.getInt(), BloomFilter.MAX_LAYERS, "number of layers");
        int flags = in.getInt();
        long expansion = Integer.toUnsignedLong(in.getInt());
        Fields.check(in.remaining() == count * LAYER_HEADER_BYTES, "header");
        List<LayerHeader> layers = new ArrayList<>();
        while (in.hasRemaining()) {
            layers.add(LayerHeader.read(in));
        }
        room.accept(
                layers.stream().mapToLong(layer -> layer.shape.footprintBytes()).sum());
        return filterOf(
                items,
                flags,
                expansion,
                layers.stream().map(LayerHeader::allocate).toList());
    }

    private record LayerHeader(BloomShape shape, long items) {
        static LayerHeader read(ByteBuffer in) throws RdbFormatException {
            long bytes = in.getLong();
            long bits = in.getLong();
            long items = in.getLong();
            double errorRate = in.getDouble();
            in.getDouble(); // the bits per item follow from the error rate
            int hashes = in.getInt();
            long capacity = in.getLong();
            BloomShape shape = new BloomShape(capacity, errorRate, hashes, usedBits(bits, in.get()), bytes);
            shape.check(items);
            return new LayerHeader(shape, items);
        }

        BloomLayer allocate() {
            return new BloomLayer(shape, Table.ofZeros(shape.bytes()), items);
        }
    }
}
