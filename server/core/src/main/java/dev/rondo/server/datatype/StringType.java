package dev.rondo.server.datatype;

import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.encoding.StringValue.RawString;
import org.jspecify.annotations.Nullable;

/**
 * The type of strings, which every keyspace has. Strings are so common that they need no {@link Value} around them; see
 * {@link StringValue} for their forms. Their commands are in {@code types.string}.
 */
public enum StringType implements DataType<Object> {
    STRING;

    private static final StringCodec CODEC = new StringCodec();

    @Override
    public String redisName() {
        return "string";
    }

    @Override
    public int objectType() {
        return 0;
    }

    @Override
    public ValueCodec<Object> codec() {
        return CODEC;
    }

    @Override
    public void digest(Object string, ValueDigest digest) {
        digest.string(StringValue.view(string));
    }

    @Override
    public @Nullable Packing packing(Object string) {
        if (string instanceof byte[] bytes) {
            return bytes.length <= Packing.MAX_STRING_BYTES ? Packing.BYTES : null;
        }
        if (string instanceof StringBytes.Slice slice) {
            return slice.length() <= Packing.MAX_STRING_BYTES ? Packing.BYTES : null;
        }
        if (string instanceof RawString raw) {
            return raw.bytes().length <= Packing.MAX_STRING_BYTES ? Packing.RAW : null;
        }
        return string instanceof Long ? Packing.INTEGER : null;
    }
}
