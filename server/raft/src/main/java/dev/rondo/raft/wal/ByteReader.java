package dev.rondo.raft.wal;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Reads what a {@link ByteWriter} has written, from a part of an array. The bytes may be anything: a method that does
 * not find what it needs throws an IOException, and never allocates more than the bytes that are there. Used by one
 * thread at a time.
 */
final class ByteReader {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int LAST_SHIFT = 63;

    private final byte[] bytes;
    private int at;
    private final int end;
    private final boolean ownsArray;

    ByteReader(byte[] bytes, int from, int to) {
        this(bytes, from, to, false);
    }

    /** A reader of an array that nobody changes any more, so that results may refer to it. */
    static ByteReader owning(byte[] bytes, int from, int to) {
        return new ByteReader(bytes, from, to, true);
    }

    private ByteReader(byte[] bytes, int from, int to, boolean ownsArray) {
        this.ownsArray = ownsArray;
        this.bytes = bytes;
        this.at = from;
        this.end = to;
    }

    int remaining() {
        return end - at;
    }

    /** Returns a number from 0 to 255. */
    int readByte() throws IOException {
        return bytes[skip(1)] & 0xff;
    }

    int readInt() throws IOException {
        return (int) INTS.get(bytes, skip(Integer.BYTES));
    }

    long readLong() throws IOException {
        return (long) LONGS.get(bytes, skip(Long.BYTES));
    }

    long readVarint() throws IOException {
        long value = 0;
        for (int shift = 0; shift <= LAST_SHIFT; shift += 7) {
            int next = readByte();
            if (shift == LAST_SHIFT && next > 1) {
                break;
            }
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new IOException("a number has more than 64 bits");
    }

    /** Reads a varint that must be an int. */
    int readIntVarint() throws IOException {
        long value = readVarint();
        if (value != (int) value) {
            throw new IOException("a number is out of range: " + value);
        }
        return (int) value;
    }

    /**
     * Reads how many things follow.
     *
     * @param minBytes the least bytes that each of them has
     */
    int readCount(int minBytes) throws IOException {
        long count = readVarint();
        if (count < 0 || count > remaining() / minBytes) {
            throw new IOException("a length is out of range: " + count);
        }
        return (int) count;
    }

    /** Copies the bytes, unless they are most of an array that the result may keep. */
    ByteBuffer readBytes(int count) throws IOException {
        int from = skip(count);
        return ownsArray && count >= bytes.length / 2
                ? ByteBuffer.wrap(bytes, from, count)
                : ByteBuffer.wrap(Arrays.copyOfRange(bytes, from, at));
    }

    /** The CRC-32C of the remaining bytes. */
    int checksum() {
        CRC32C crc = new CRC32C();
        crc.update(bytes, at, remaining());
        return (int) crc.getValue();
    }

    /** Copies the remaining bytes. */
    void copyTo(ByteWriter out) {
        out.write(bytes, at, end);
        at = end;
    }

    /** Returns the old place. */
    private int skip(int count) throws IOException {
        if (count > remaining()) {
            throw new IOException("the bytes end too early");
        }
        int from = at;
        at += count;
        return from;
    }
}
