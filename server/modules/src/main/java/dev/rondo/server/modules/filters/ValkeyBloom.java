package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.encoding.SeededHash;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The Bloom filters of Valkey. They derive all bits of an item from two SipHash values. Each filter has its own keys
 * for these, the seed. A table begins with a version byte, the number of its further bytes, the number of hashes, and
 * the seed.
 */
final class ValkeyBloom implements BloomScheme {
    static final int SEED_BYTES = 32;

    private static final byte VERSION = 1;
    private static final int SEED_AT = 1 + Long.BYTES + Integer.BYTES;
    private static final int HEADER_BYTES = SEED_AT + SEED_BYTES;
    private static final int PAYLOAD_HEADER_BYTES = 30;
    /** As an unsigned number. */
    private static final long LARGEST_PRIME = -59;

    private static final double LN_2 = StrictMath.log(2);

    private final byte[] seed;
    private final double tightening;

    ValkeyBloom(byte[] seed, double tightening) {
        this.seed = seed;
        this.tightening = tightening;
    }

    byte[] seed() {
        return seed;
    }

    @Override
    public DataType<?> type() {
        return FilterType.VALKEY_BLOOM;
    }

    @Override
    public Probes hash(byte[] item) {
        byte[] input = new byte[Long.BYTES + item.length];
        Fields.littleEndian(input).putLong(item.length).put(item);
        ByteBuffer keys = Fields.littleEndian(seed);
        long first = SeededHash.sipHash(input, keys.getLong(), keys.getLong());
        long second = SeededHash.sipHash(input, keys.getLong(), keys.getLong());
        return (number, bits) -> {
            long hash = switch (number) {
                case 0 -> first;
                case 1 -> second;
                default -> Long.remainderUnsigned(first + number * second, LARGEST_PRIME);
            };
            return HEADER_BYTES * Byte.SIZE + Long.remainderUnsigned(hash, bits);
        };
    }

    @Override
    public double tightening() {
        return tightening;
    }

    @Override
    public double firstTightening(long expansion) {
        return 1;
    }

    @Override
    public BloomShape shape(long capacity, double errorRate) {
        double bytes = Math.ceil(capacity * -StrictMath.log(errorRate) / (Byte.SIZE * LN_2 * LN_2));
        double bits = bytes * Byte.SIZE;
        long hashes = Math.max(1, Math.round(bits / capacity * LN_2));
        return new BloomShape(capacity, errorRate, hashes, (long) bits, (long) (HEADER_BYTES + bytes));
    }

    @Override
    public BloomLayer emptyLayer(BloomShape shape) {
        Table table = Table.ofZeros(shape.bytes());
        table.bytes().write(0, StringBytes.of(header(shape)));
        return new BloomLayer(shape, table, 0);
    }

    private byte[] header(BloomShape shape) {
        byte[] header = new byte[HEADER_BYTES];
        Fields.littleEndian(header)
                .put(VERSION)
                .putLong(shape.bytes() - HEADER_BYTES)
                .putInt((int) shape.hashes())
                .put(seed);
        return header;
    }

    @Override
    public void save(BloomFilter filter, FieldWriter out) {
        List<BloomLayer> layers = filter.layers();
        out.writeLong(layers.size());
        out.writeLong(filter.expansion());
        out.writeDouble(layers.get(0).shape().errorRate());
        out.writeDouble(tightening);
        out.writeLong(1); // the seed may be another than Valkey's fixed one
        for (BloomLayer layer : layers) {
            out.writeString(layer.table().bytes());
            out.writeLong(layer.shape().capacity());
        }
        out.writeLong(layers.getLast().items()); // all others are full
    }

    private record SavedLayer(Table table, long capacity) {
        byte[] header() {
            byte[] header = new byte[HEADER_BYTES];
            table.bytes().read(0, header);
            return header;
        }
    }

    static BloomFilter load(ModuleReader in) throws RdbFormatException {
        int count = Fields.positive(in.readLong(), BloomFilter.MAX_LAYERS, "number of layers");
        long expansion = Fields.inRange(in.readLong(), 0, BloomFilter.MAX_EXPANSION, "expansion");
        double errorRate = in.readDouble();
        double tightening = in.readDouble();
        in.readLong(); // whether the seed is random
        List<SavedLayer> saved = new ArrayList<>();
        while (saved.size() < count) {
            saved.add(new SavedLayer(Table.load(in), in.readLong()));
        }
        return filterOf(expansion, errorRate, tightening, saved, in.readLong());
    }

    /** Parses the argument of BF.LOAD. Valkey writes this command when it rewrites its AOF. */
    static BloomFilter ofPayload(byte[] payload) throws RdbFormatException {
        ByteBuffer in = Fields.littleEndian(payload);
        Fields.check(payload.length >= PAYLOAD_HEADER_BYTES && in.get() == VERSION, "header");
        long expansion = Integer.toUnsignedLong(in.getInt());
        double errorRate = in.getDouble();
        double tightening = in.getDouble();
        in.get(); // whether the seed is random
        int count = Fields.positive(in.getLong(), BloomFilter.MAX_LAYERS, "number of layers");
        List<SavedLayer> saved = new ArrayList<>();
        long items = 0;
        while (saved.size() < count) {
            Fields.check(in.remaining() >= Long.BYTES, "length");
            int length = Fields.positive(in.getLong(), in.remaining() - 2 * Long.BYTES, "length");
            Table table = Table.ofZeros(length);
            table.bytes().write(0, StringBytes.of(payload, in.position(), length));
            items = in.position(in.position() + length).getLong();
            saved.add(new SavedLayer(table, in.getLong()));
        }
        return filterOf(expansion, errorRate, tightening, saved, items);
    }

    private static BloomFilter filterOf(
            long expansion, double firstRate, double tightening, List<SavedLayer> saved, long newestItems)
            throws RdbFormatException {
        Fields.check(Fields.isFraction(tightening), "tightening ratio");
        byte[] seed = Arrays.copyOfRange(saved.get(0).header(), SEED_AT, HEADER_BYTES);
        ValkeyBloom scheme = new ValkeyBloom(seed, tightening);
        List<BloomLayer> layers = new ArrayList<>();
        double errorRate = firstRate;
        for (SavedLayer layer : saved) {
            byte[] header = layer.header();
            int hashes = Fields.littleEndian(header).getInt(SEED_AT - Integer.BYTES);
            long bytes = layer.table.length();
            BloomShape shape =
                    new BloomShape(layer.capacity, errorRate, hashes, (bytes - HEADER_BYTES) * Byte.SIZE, bytes);
            long items = layers.size() == saved.size() - 1 ? newestItems : layer.capacity;
            shape.check(items);
            Fields.check(Arrays.equals(header, scheme.header(shape)), "header");
            layers.add(new BloomLayer(shape, layer.table, items));
            errorRate *= tightening;
        }
        return new BloomFilter(scheme, expansion, layers);
    }
}
