package dev.rondo.server.datatype;

import dev.rondo.server.encoding.StringValue;
import org.jspecify.annotations.Nullable;

/**
 * What the keyspace, persistence and replication know of a type of keys. They never ask which type a value has. A new
 * type implements {@code command.TypeDefinition}, which adds the commands, and extends {@link Value}, which tells the
 * size of one value and copies it.
 *
 * <p>A type has one stateless instance. Callers hold the lock that guards the value, or own a copy of it.
 *
 * @param <V> the class of the values
 */
public interface DataType<V> {
    /** Redis's number for all types of modules (OBJ_MODULE). */
    int MODULE_OBJECT = 5;

    /** The name that TYPE returns and that SCAN filters by. */
    String redisName();

    /** The encoding for RDB files, DUMP and full syncs. A type that Redis lacks returns a {@link ModuleCodec}. */
    ValueCodec<V> codec();

    /** Passes the content to a digest. Equal values must give equal digests, whatever their layout in memory. */
    void digest(V value, ValueDigest digest);

    /** Redis's number for the type (OBJ_LIST and so on), which DEBUG DIGEST includes. */
    default int objectType() {
        return MODULE_OBJECT;
    }

    /** Whether a key with this value must not exist. By default, a value without elements keeps its key. */
    default boolean isEmpty(V value) {
        return false;
    }

    /**
     * Freezes a large value for a snapshot without copying it. Returns null if the snapshot shall take a {@link
     * Value#copy} instead. A client waits for that copy, so large values should share their parts with it.
     */
    default @Nullable MemberItems<?> freeze(V value) {
        return null;
    }

    /** How the value is stored in the array of its key while it is small; null if it always has its own objects. */
    default @Nullable Packing packing(V value) {
        return null;
    }

    /** The type of an entry's value. Its methods accept only values of the same type. */
    @SuppressWarnings("unchecked")
    static DataType<Object> of(Object value) {
        return value instanceof Value typed ? (DataType<Object>) typed.type() : StringType.STRING;
    }

    /** Redis's name for the encoding of an entry's value, as OBJECT ENCODING returns it. */
    static String encoding(Object value, int keyLength) {
        return value instanceof Value typed ? typed.encoding() : StringValue.encoding(value, keyLength);
    }

    /** A copy of an entry's value that is not affected by later changes. */
    static Object copy(Object value) {
        return value instanceof Value typed ? typed.copy() : StringValue.copy(value);
    }
}
