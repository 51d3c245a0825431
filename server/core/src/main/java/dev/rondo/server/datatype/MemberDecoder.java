package dev.rondo.server.datatype;

import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import java.util.function.Supplier;

/**
 * Reads an RDB encoding that consists of a count and that many members. So a large value can be built in short steps.
 *
 * @param empty makes a value without members
 */
public record MemberDecoder<V extends Value>(Class<V> type, Supplier<V> empty, Step<V> step) {
    /** Reads one member into the value. */
    @FunctionalInterface
    public interface Step<V> {
        void read(V value, RdbReader in) throws RdbFormatException;
    }

    public void readInto(Value value, RdbReader in) throws RdbFormatException {
        step.read(type.cast(value), in);
    }
}
