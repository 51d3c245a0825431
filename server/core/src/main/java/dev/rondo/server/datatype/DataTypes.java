package dev.rondo.server.datatype;

import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The data types of a node. Finds the codec for an encoded value. Immutable. */
public final class DataTypes implements RdbValue.Decoder {
    public static final DataTypes STRINGS_ONLY = new DataTypes(List.of());

    private final Map<Integer, ValueCodec<?>> byRdbType = new HashMap<>();
    private final Map<String, ValueCodec<?>> byModuleName = new HashMap<>();

    /**
     * Has strings and the given types.
     *
     * @throws IllegalArgumentException if two types claim the same type byte or module name
     */
    public DataTypes(List<? extends DataType<?>> types) {
        add(StringType.STRING.codec());
        add(QuarantinedValue.TYPE.codec());
        types.forEach(type -> add(type.codec()));
    }

    private void add(ValueCodec<?> codec) {
        ModuleId module = codec.moduleId();
        if (module == null) {
            codec.types().forEach(rdbType -> claim(byRdbType, rdbType, codec));
        } else {
            claim(byModuleName, module.name(), codec);
        }
    }

    private static <K> void claim(Map<K, ValueCodec<?>> codecs, K id, ValueCodec<?> codec) {
        if (codecs.put(id, codec) != null) {
            throw new IllegalArgumentException("two data types have the RDB id " + id);
        }
    }

    @Override
    public Object decode(int rdbType, RdbReader in) throws RdbFormatException {
        return codecOf(rdbType, in).read(rdbType, in);
    }

    @Override
    public boolean hasModuleType(String name) {
        return byModuleName.containsKey(name);
    }

    /** Reads a type byte, and goes on as {@link ValueCodec#members} does. */
    public @Nullable MemberDecoder<?> members(RdbReader in) throws RdbFormatException {
        int rdbType = in.typeOf(in.readByte());
        ValueCodec<?> codec = byRdbType.get(rdbType);
        return codec == null ? null : codec.members(rdbType, in);
    }

    /** Reads the start of the first piece of a value; see {@link PieceWriter}. */
    ItemReader itemReader(RdbReader in) throws RdbFormatException {
        int rdbType = in.readByte();
        ValueCodec<?> codec = codecOf(rdbType, in);
        if (codec.moduleId() != null) {
            in.readLength();
        }
        return codec.itemReader(rdbType);
    }

    /** Leaves the id of a module unread. */
    private ValueCodec<?> codecOf(int rdbType, RdbReader in) throws RdbFormatException {
        if (rdbType == ModuleId.RDB_TYPE) {
            return codecOfModule(in);
        }
        ValueCodec<?> codec = byRdbType.get(rdbType);
        if (codec == null) {
            throw new RdbFormatException("unknown type " + rdbType % RdbReader.VALKEY);
        }
        return codec;
    }

    private ValueCodec<?> codecOfModule(RdbReader in) throws RdbFormatException {
        ValueCodec<?> codec = byModuleName.get(ModuleId.of(in.peekLength()).name());
        if (codec == null) {
            throw ModuleId.of(in.readLength()).unknown();
        }
        return codec;
    }
}
