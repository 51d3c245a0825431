package dev.rondo.server.modules.array;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.modules.array.ArrayValue.Element;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/** The type of arrays. It is a part of Redis itself, so MODULE LIST does not name it. */
public enum ArrayType implements TypeDefinition<ArrayValue> {
    ARRAY;

    private static final ArrayCodec CODEC = new ArrayCodec();

    /** Redis adds this to DEBUG DIGEST for each hole. */
    private static final byte[] HOLE = Ascii.bytes("(null)");

    /** An array with more holes gets another digest than in Redis, because that one could take years. */
    private static final long MAX_DIGESTED_HOLES = 1 << 16;

    @Override
    public String redisName() {
        return "array";
    }

    @Override
    public int objectType() {
        return 7;
    }

    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(
                ArrayCommands.commands(),
                ArrayCursorCommands.commands(),
                ArraySearch.commands(),
                ArrayAggregates.commands());
    }

    @Override
    public ValueCodec<ArrayValue> codec() {
        return CODEC;
    }

    @Override
    public boolean isEmpty(ArrayValue array) {
        return array.size() == 0;
    }

    @Override
    public void digest(ArrayValue array, ValueDigest digest) {
        if (digest.includesMetadata()) {
            digest.number(array.cursor());
        }
        if (digest.includesMetadata() || Indexes.isBelow(MAX_DIGESTED_HOLES, array.length() - array.size())) {
            for (Element element : array.in(Range.ALL)) {
                digest.number(element.index());
                digest.bytes(element.bytes());
            }
        } else {
            LongStream.range(0, array.length())
                    .forEach(index -> digest.bytes(Objects.requireNonNullElse(array.get(index), HOLE)));
        }
    }
}
