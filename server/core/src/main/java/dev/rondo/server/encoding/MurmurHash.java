package dev.rondo.server.encoding;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** MurmurHash2 by Austin Appleby. Redis's HyperLogLogs, filters and sketches depend on it. Pure functions. */
public final class MurmurHash {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long FACTOR = 0xc6a4a7935bd1e995L;
    private static final int SHIFT = 47;

    private MurmurHash() {}

    /** The variant of 32 bits, as an unsigned number. */
    public static long hash32(byte[] bytes, int seed) {
        int factor = (int) FACTOR;
        int hash = seed ^ bytes.length;
        int at = 0;
        for (; at <= bytes.length - Integer.BYTES; at += Integer.BYTES) {
            int word = (int) INTS.get(bytes, at) * factor;
            hash = hash * factor ^ (word ^ word >>> 24) * factor;
        }
        if (at < bytes.length) {
            hash = (hash ^ (int) rest(bytes, at)) * factor;
        }
        hash = (hash ^ hash >>> 13) * factor;
        return Integer.toUnsignedLong(hash ^ hash >>> 15);
    }

    /** The variant MurmurHash64A. */
    public static long hash64(byte[] bytes, long seed) {
        long hash = seed ^ bytes.length * FACTOR;
        int at = 0;
        for (; at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            hash = (hash ^ mix((long) WORDS.get(bytes, at) * FACTOR) * FACTOR) * FACTOR;
        }
        if (at < bytes.length) {
            hash = (hash ^ rest(bytes, at)) * FACTOR;
        }
        return mix(mix(hash) * FACTOR);
    }

    private static long rest(byte[] bytes, int at) {
        long rest = 0;
        for (int i = bytes.length - 1; i >= at; i--) {
            rest = rest << 8 | bytes[i] & 0xff;
        }
        return rest;
    }

    private static long mix(long word) {
        return word ^ word >>> SHIFT;
    }
}
