package dev.rondo.server.datatype;

import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import java.util.List;

/**
 * The encodings of one data type in the RDB format. Reads every encoding that any Redis version writes. Writes one that
 * Redis 7.0 can read, if there is one. Stateless.
 *
 * @param <V> the class of the values
 */
public interface ValueCodec<V extends Value> {
    /** Returns the data type of the values. */
    DataType dataType();

    /** Returns the type bytes that this codec can read. */
    List<Integer> types();

    /**
     * Reads a value of one of the {@link #types}. The value keeps the form in which it was written, or gets the one for
     * default limits.
     */
    V read(int type, RdbReader in) throws RdbFormatException;

    /** Returns the type byte that precedes the output of {@link #write}. */
    int typeOf(V value);

    void write(V value, RdbWriter out);

    /** Begins to write a value in pieces; see {@link PieceWriter}. */
    ItemWriter itemWriter(V value);

    /** Begins to read the items of a value for which {@link #typeOf} has returned this type. */
    ItemReader itemReader(int type);
}
