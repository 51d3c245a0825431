package dev.rondo.server.rdb;

/** What this package knows of a value that is not a string. The data types own their encodings. */
public interface RdbValue {
    /** Reads the values of all known types. */
    interface Decoder {
        /** Reads a string or an {@link RdbValue}. The caller has read the type byte. */
        Object decode(int rdbType, RdbReader in) throws RdbFormatException;
    }

    /** The type byte that precedes the output of {@link #writeTo}. */
    int rdbType();

    void writeTo(RdbWriter out);

    /** Whether a key with this value must not exist, as with a list without elements. */
    boolean isEmpty();
}
