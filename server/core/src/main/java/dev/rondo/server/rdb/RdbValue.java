package dev.rondo.server.rdb;

import org.jspecify.annotations.Nullable;

/** What this package knows of a value that is not a string. The data types own their encodings. */
public interface RdbValue {
    /** Reads the values of all known types. */
    interface Decoder {
        /** Reads a string or an {@link RdbValue}. The caller has read the type byte. */
        Object decode(int rdbType, RdbReader in) throws RdbFormatException;

        boolean hasModuleType(String name);
    }

    /** The type byte that precedes the output of {@link #writeTo}. */
    int rdbType(Dialect dialect);

    default int rdbType() {
        return rdbType(Dialect.RONDO);
    }

    /** Null unless the type is that of a module. */
    @Nullable ModuleId moduleId();

    void writeTo(RdbWriter out);

    /** Whether a key with this value must not exist, as with a list without elements. */
    boolean isEmpty();
}
