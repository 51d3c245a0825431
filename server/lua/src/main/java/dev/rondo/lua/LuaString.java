package dev.rondo.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/** A Lua string, which can contain any bytes. Immutable, so nobody may change its array. */
public final class LuaString implements Comparable<LuaString> {
    private final byte[] bytes;
    private int hash; // 0 until it is needed
    int measuredBy; // ID of the last MemoryGauge that counted it

    private LuaString(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Creates a string from an array. Nobody may change the array afterwards. */
    public static LuaString of(byte[] bytes) {
        return new LuaString(bytes);
    }

    /** Creates a string with one byte for each char. */
    public static LuaString of(String latin1) {
        return new LuaString(latin1.getBytes(ISO_8859_1));
    }

    /** Returns the bytes. Callers must not change them. */
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return bytes.length;
    }

    /** The hash function of Redis's Lua. It decides in which order {@code pairs} visits the keys of a table. */
    @Override
    public int hashCode() {
        if (hash == 0) {
            int h = bytes.length;
            for (int i = bytes.length - 1; i >= 0; i--) {
                h ^= (h << 5) + (h >>> 2) + (bytes[i] & 0xff);
            }
            hash = h;
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof LuaString string
                        && string.bytes.length == bytes.length
                        && string.hashCode() == hashCode()
                        && Arrays.equals(string.bytes, bytes);
    }

    @Override
    public int compareTo(LuaString other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    /** Returns a string with one char for each byte. */
    @Override
    public String toString() {
        return new String(bytes, ISO_8859_1);
    }

    /** The text as C sees it: up to the first zero byte, with one char for each byte. */
    public static String cString(byte[] text) {
        String whole = new String(text, ISO_8859_1);
        int end = whole.indexOf(0);
        return end < 0 ? whole : whole.substring(0, end);
    }
}
