package dev.rondo.server.datatype;

import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encodings of one data type in the RDB format. Reads every encoding that any Redis version writes. Writes one that
 * Redis 7.0 can read, if there is one. Stateless.
 *
 * @param <V> the class of the values
 */
public interface ValueCodec<V> {
    /** Returns the type bytes that this codec can read. */
    List<Integer> types();

    /**
     * Reads a value of one of the {@link #types}. The value keeps the form in which it was written, or gets the one for
     * default limits.
     */
    V read(int type, RdbReader in) throws RdbFormatException;

    /** Reads the 8 bytes or less that precede the count of members. Null if only {@link #read} can read the type. */
    default @Nullable MemberDecoder<?> members(int type, RdbReader in) throws RdbFormatException {
        return null;
    }

    /** Returns the type byte that precedes the output of {@link #write}. */
    int typeOf(V value);

    /** As the other method. A codec overrides it if {@link #write} depends on {@link RdbWriter#dialect}. */
    default int typeOf(V value, Dialect dialect) {
        return typeOf(value);
    }

    /** Must not collect the encoding elsewhere first; see {@link RdbWriter#writeThrough}. */
    void write(V value, RdbWriter out);

    /** The id that begins each value, if the type byte is {@link ModuleId#RDB_TYPE}; otherwise null. */
    default @Nullable ModuleId moduleId() {
        return null;
    }

    /** Writes the type byte and the value for another node. The encoding may be too new for Redis 7.0. */
    default void writeForNode(V value, RdbWriter out) {
        out.writeByte(typeOf(value));
        write(value, out);
    }

    /** Begins to write a value in pieces; see {@link PieceWriter}. */
    ItemWriter itemWriter(V value);

    /** Begins to read the items of a value for which {@link #typeOf} has returned this type. */
    ItemReader itemReader(int type);
}
