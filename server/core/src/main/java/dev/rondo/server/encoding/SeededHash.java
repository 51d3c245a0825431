package dev.rondo.server.encoding;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * The hash of bytes that clients choose. Its key is secret, and the order in which SCAN or HGETALL show elements does
 * not reveal it. So no client can create many keys with the same hash, which would turn hash tables into lists. Redis
 * does the same.
 *
 * <p>The function is SipHash-1-3 (Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012). Faster functions
 * that only have a seed are not safe: if they consist of multiplications and shifts, some keys collide with every seed.
 */
public final class SeededHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** A test can fix the key to reproduce a run. */
    private static final @Nullable Long FIXED = Long.getLong("rondo.hash-seed");

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final long KEY_0 = FIXED == null ? RANDOM.nextLong() : FIXED;
    private static final long KEY_1 = FIXED == null ? RANDOM.nextLong() : ~FIXED;

    private static final int LAST_ROUNDS = 3;

    private SeededHash() {}

    /** The hash of the bytes. It stays the same while this process runs. */
    public static int of(byte[] bytes) {
        long hash = sipHash(bytes, KEY_0, KEY_1);
        return (int) (hash ^ hash >>> 32);
    }

    /** SipHash with one round for each word and three at the end. */
    public static long sipHash(byte[] bytes, long key0, long key1) {
        long v0 = key0 ^ 0x736f6d6570736575L;
        long v1 = key1 ^ 0x646f72616e646f6dL;
        long v2 = key0 ^ 0x6c7967656e657261L;
        long v3 = key1 ^ 0x7465646279746573L;
        int words = bytes.length / Long.BYTES;
        for (int i = 0; i <= words; i++) {
            long word = i < words ? (long) LONGS.get(bytes, i * Long.BYTES) : lastWord(bytes);
            v3 ^= word;
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32) + v3;
            v2 += v1;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v2 = Long.rotateLeft(v2, 32);
            v0 ^= word;
        }
        v2 ^= 0xff;
        for (int i = 0; i < LAST_ROUNDS; i++) {
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32) + v3;
            v2 += v1;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v2 = Long.rotateLeft(v2, 32);
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    /** The bytes after the last whole word, with the length in the highest byte. */
    private static long lastWord(byte[] bytes) {
        int left = bytes.length % Long.BYTES;
        long length = (long) bytes.length << 56;
        if (left == 0) {
            return length;
        }
        if (bytes.length > Long.BYTES) {
            return length | (long) LONGS.get(bytes, bytes.length - Long.BYTES) >>> 8 * (Long.BYTES - left);
        }
        long word = length;
        for (int i = 0; i < left; i++) {
            word |= (bytes[i] & 0xffL) << 8 * i;
        }
        return word;
    }
}
