package dev.rondo.server.keyspace;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Maps a key to its slot: CRC16 (XMODEM: polynomial 0x1021, initial value 0) modulo 16384 of the key, or of its hash
 * tag where it has one. Pure functions.
 *
 * @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/">Redis cluster
 *     specification, "Key distribution model" and "Hash tags"</a>
 */
public final class KeySlot {
    public static final int SLOTS = 16384;

    /**
     * At {@code 256 * n + b}: the CRC of byte {@code b} followed by {@code n} zero bytes, for {@code n} from 0 to 7.
     */
    private static final char[] CRC16 = crcTable();

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long OPENING_BRACES = 0x7b7b7b7b7b7b7b7bL;

    private KeySlot() {}

    /** The slot of {@code key}, 0 to 16383. */
    public static int of(byte[] key) {
        int open = openingBrace(key);
        if (open >= 0) {
            int close = indexOf(key, '}', open + 1);
            if (close > open + 1) {
                return crc16(key, open + 1, close) & (SLOTS - 1);
            }
        }
        return crc16(key, 0, key.length) & (SLOTS - 1);
    }

    /** The slot of all keys that match a glob-style pattern; -1 if they can have several slots. */
    public static int ofPattern(byte[] pattern) {
        int literal = 0;
        while (literal < pattern.length && "*?[\\".indexOf(pattern[literal]) < 0) {
            literal++;
        }
        int open = openingBrace(pattern);
        int close = open < 0 ? -1 : indexOf(pattern, '}', open + 1);
        return literal == pattern.length || close > open + 1 && close < literal ? of(pattern) : -1;
    }

    /** The index of the first '{', or -1. Skips eight bytes at a time while none of them is one. */
    private static int openingBrace(byte[] key) {
        int at = 0;
        while (key.length - at >= Long.BYTES && !hasZeroByte((long) LONGS.get(key, at) ^ OPENING_BRACES)) {
            at += Long.BYTES;
        }
        return indexOf(key, '{', at);
    }

    /** From Warren, "Hacker's Delight", 2nd edition, section 6-1. */
    private static boolean hasZeroByte(long word) {
        return ((word - LOW_BITS) & ~word & HIGH_BITS) != 0;
    }

    /** Takes eight bytes in a step ("slicing"), so that their table lookups don't wait for each other. */
    static int crc16(byte[] bytes, int from, int to) {
        int crc = 0;
        int at = from;
        while (to - at >= Long.BYTES) {
            long word = (long) LONGS.get(bytes, at) ^ (long) crc << 48;
            crc = (part(word, 0) ^ part(word, 1) ^ part(word, 2))
                    ^ (part(word, 3) ^ part(word, 4) ^ part(word, 5))
                    ^ (part(word, 6) ^ part(word, 7));
            at += Long.BYTES;
        }
        for (; at < to; at++) {
            crc = (crc << 8 & 0xffff) ^ CRC16[(crc >>> 8 ^ bytes[at]) & 0xff];
        }
        return crc;
    }

    /** The CRC of one byte of a word, followed by as many zero bytes as the word has bytes after it. */
    private static int part(long word, int bytesAfter) {
        return CRC16[256 * bytesAfter + ((int) (word >>> 8 * bytesAfter) & 0xff)];
    }

    private static int indexOf(byte[] bytes, char wanted, int from) {
        for (int i = from; i < bytes.length; i++) {
            if (bytes[i] == wanted) {
                return i;
            }
        }
        return -1;
    }

    private static char[] crcTable() {
        char[] table = new char[Long.BYTES * 256];
        for (int i = 0; i < 256; i++) {
            int crc = i << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) != 0 ? crc << 1 ^ 0x1021 : crc << 1;
            }
            table[i] = (char) crc;
        }
        for (int i = 256; i < table.length; i++) {
            int crc = table[i - 256];
            table[i] = (char) (crc << 8 ^ table[crc >>> 8]);
        }
        return table;
    }
}
