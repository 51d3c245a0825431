package dev.rondo.server.datatype;

import dev.rondo.server.encoding.StringValue;

/** The types of keys, with the names that TYPE returns. */
public enum DataType {
    STRING("string"),
    LIST("list"),
    SET("set"),
    ZSET("zset"),
    HASH("hash"),
    STREAM("stream");

    private final String redisName;

    DataType(String redisName) {
        this.redisName = redisName;
    }

    public String redisName() {
        return redisName;
    }

    /** The type of the value of an entry. */
    public static DataType of(Object value) {
        return value instanceof Value collection ? collection.type() : STRING;
    }

    /** Redis's name for the encoding of an entry's value, as OBJECT ENCODING returns it. */
    public static String encoding(Object value) {
        return value instanceof Value collection ? collection.encoding() : StringValue.encoding(value);
    }

    /** A copy of an entry's value that is not affected by later changes. */
    public static Object copy(Object value) {
        return value instanceof Value collection ? collection.copy() : StringValue.copy(value);
    }
}
