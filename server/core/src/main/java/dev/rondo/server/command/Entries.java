package dev.rondo.server.command;

import dev.rondo.server.datatype.StringType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.keyspace.Entry;

/** Takes the value from an entry, or refuses the command with WRONGTYPE. */
public final class Entries {
    private Entries() {}

    /** The entry's value, which must have the given type. */
    public static <V extends Value> V valueOf(Entry entry, Class<V> type) {
        Object value = entry.value();
        if (!type.isInstance(value)) {
            throw CommandException.wrongType();
        }
        return type.cast(value);
    }

    /** The {@linkplain Entry#string bytes} of the entry's value, which must be a string. */
    public static StringBytes bytesOf(Entry entry) {
        if (entry.type() != StringType.STRING) {
            throw CommandException.wrongType();
        }
        return entry.string();
    }

    /** The entry's value, which must be a string. */
    public static Object stringOf(Entry entry) {
        if (entry.type() != StringType.STRING) {
            throw CommandException.wrongType();
        }
        return entry.value();
    }
}
