package dev.rondo.server.rdb;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The checksum of RDB files and DUMP payloads: CRC-64 of Jones (polynomial 0xad93d23594c935a9, bits reflected, initial
 * value 0). Processes eight bytes at a time ("slicing-by-8", Kounavis and Berry, 2005). Pure functions.
 */
public final class Crc64 {
    private static final long REFLECTED_POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
    private static final int SLICES = 8;
    private static final int ENTRIES = 256;
    /** The tables of all slices, one after the other. In one array, a look-up needs no check of its bounds. */
    private static final long[] TABLES = tables();

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Crc64() {}

    private static long[] tables() {
        long[] tables = new long[SLICES * ENTRIES];
        for (int i = 0; i < ENTRIES; i++) {
            long crc = i;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 1) != 0 ? crc >>> 1 ^ REFLECTED_POLYNOMIAL : crc >>> 1;
            }
            tables[i] = crc;
        }
        for (int i = ENTRIES; i < tables.length; i++) {
            long before = tables[i - ENTRIES];
            tables[i] = before >>> 8 ^ tables[(int) before & 0xff];
        }
        return tables;
    }

    /** Extends the checksum {@code crc} by {@code bytes[from..to)}. The first call passes 0. */
    public static long update(long crc, byte[] bytes, int from, int to) {
        long result = crc;
        int at = from;
        for (; at + Long.BYTES <= to; at += Long.BYTES) {
            long word = result ^ (long) LONGS.get(bytes, at);
            int low = (int) word;
            int high = (int) (word >>> Integer.SIZE);
            // The parentheses let the processor combine the four pairs side by side.
            result = ((entry(7, low) ^ entry(6, low >>> 8)) ^ (entry(5, low >>> 16) ^ entry(4, low >>> 24)))
                    ^ ((entry(3, high) ^ entry(2, high >>> 8)) ^ (entry(1, high >>> 16) ^ entry(0, high >>> 24)));
        }
        for (; at < to; at++) {
            result = result >>> 8 ^ entry(0, (int) result ^ bytes[at]);
        }
        return result;
    }

    /** The entry of a slice's table for the lowest byte of {@code bits}. */
    private static long entry(int slice, int bits) {
        return TABLES[slice * ENTRIES + (bits & 0xff)];
    }
}
