package dev.rondo.server.datatype;

import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.types.hash.HashCodec;
import dev.rondo.server.types.list.ListCodec;
import dev.rondo.server.types.set.SetCodec;
import dev.rondo.server.types.stream.StreamCodec;
import dev.rondo.server.types.zset.SortedSetCodec;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** All {@link ValueCodec}s, by type byte and by data type. Pure functions. */
public final class ValueCodecs {
    private static final List<ValueCodec<?>> ALL =
            List.of(new ListCodec(), new HashCodec(), new SetCodec(), new SortedSetCodec(), new StreamCodec());
    private static final Map<Integer, ValueCodec<?>> BY_TYPE = new HashMap<>();
    private static final Map<DataType, ValueCodec<?>> BY_DATA_TYPE = new EnumMap<>(DataType.class);
    /** Types that Rondo does not have. */
    private static final Map<Integer, String> UNSUPPORTED = Map.of(28, "an array, which is new in Redis 8.8");

    static {
        for (ValueCodec<?> codec : ALL) {
            BY_DATA_TYPE.put(codec.dataType(), codec);
            codec.types().forEach(type -> BY_TYPE.put(type, codec));
        }
    }

    private ValueCodecs() {}

    public static Value read(int type, RdbReader in) throws RdbFormatException {
        return codecOf(type).read(type, in);
    }

    static ItemReader itemReader(int type) throws RdbFormatException {
        return codecOf(type).itemReader(type);
    }

    static ItemWriter itemWriter(Value value) {
        return codecOf(value).itemWriter(value);
    }

    public static int typeOf(Value value) {
        return codecOf(value).typeOf(value);
    }

    public static void write(Value value, RdbWriter out) {
        codecOf(value).write(value, out);
    }

    private static ValueCodec<?> codecOf(int type) throws RdbFormatException {
        ValueCodec<?> codec = BY_TYPE.get(type);
        if (codec == null) {
            throw new RdbFormatException(UNSUPPORTED.getOrDefault(type, "unknown type " + type % RdbReader.VALKEY));
        }
        return codec;
    }

    @SuppressWarnings("unchecked") // each codec writes only values of its own data type and class
    private static ValueCodec<Value> codecOf(Value value) {
        ValueCodec<?> codec = BY_DATA_TYPE.get(value.type());
        if (codec == null) {
            throw new IllegalArgumentException("no RDB form of " + value.type());
        }
        return (ValueCodec<Value>) codec;
    }
}
