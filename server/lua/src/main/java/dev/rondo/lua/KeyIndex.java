package dev.rondo.lua;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds the keys of a {@link LuaTable} that has long collision chains.
 *
 * <p>The hash function of Redis's Lua decides the position of a key, and it has no seed. So a client can send a JSON
 * object in which all keys have the same hash, and each lookup would compare all of them. Here equal hashes do no harm,
 * because {@link HashMap} orders the strings in a long bucket.
 */
final class KeyIndex {
    private static final int KEY_BYTES = 64;

    private final Map<LuaString, Integer> strings = new HashMap<>();
    /** Keys that are not strings. They are separate because they have no order relative to strings. */
    private final Map<Object, Integer> others = new HashMap<>();

    /** Returns the position of a key; -1 if there is none. */
    int find(Object key) {
        Integer place = key instanceof LuaString ? strings.get(key) : others.get(key);
        return place == null ? -1 : place;
    }

    void put(Object key, int place) {
        if (key instanceof LuaString string) {
            strings.put(string, place);
        } else {
            others.put(key, place);
        }
    }

    void remove(Object key) {
        if (key instanceof LuaString) {
            strings.remove(key);
        } else {
            others.remove(key);
        }
    }

    long sizeBytes() {
        return (long) KEY_BYTES * (strings.size() + others.size());
    }
}
