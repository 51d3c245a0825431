package dev.rondo.compat.bench;

import java.util.ArrayList;
import java.util.List;

/** Small values of each type. Keys have 16 bytes, strings 100, and collections 10 elements of 10 bytes. */
enum Shape {
    STRING,
    EXPIRING,
    HASH,
    SET,
    ZSET,
    LIST;

    static final int ELEMENTS = 10;

    List<String> command(int number) {
        String key = Pipelines.padded("key:", number, 16);
        return switch (this) {
            case STRING -> List.of("SET", key, Pipelines.padded("value:", number, 100));
            case EXPIRING -> List.of("SET", key, Pipelines.padded("value:", number, 100), "EX", "86400");
            case HASH -> collection("HSET", key, "field:");
            case SET -> collection("SADD", key, "");
            case ZSET -> collection("ZADD", key, "1");
            case LIST -> collection("RPUSH", key, "");
        };
    }

    /** @param before the start of a word that comes before each element; empty if there is none */
    private static List<String> collection(String command, String key, String before) {
        List<String> words = new ArrayList<>(List.of(command, key));
        for (int i = 0; i < ELEMENTS; i++) {
            if (!before.isEmpty()) {
                words.add(before + i);
            }
            words.add(Pipelines.padded("member:", i, 10));
        }
        return words;
    }
}
