package dev.rondo.compat.testkit.resp;

import java.util.List;

/** The commands that read the whole value of a key. A new data type needs an entry here. */
public final class WholeValue {
    private WholeValue() {}

    /**
     * Returns the command for a key.
     *
     * @param type the type of the key, as in the reply to TYPE
     */
    public static List<String> reader(String type, String key) {
        return switch (type) {
            case "string" -> List.of("GET", key);
            case "hash" -> List.of("HGETALL", key);
            case "set" -> List.of("SMEMBERS", key);
            case "list" -> List.of("LRANGE", key, "0", "-1");
            case "zset" -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
            case "stream" -> List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0");
            case "array" -> List.of("ARSCAN", key, "0", "18446744073709551614");
            default -> throw new IllegalStateException("no way yet to read values of type " + type);
        };
    }
}
