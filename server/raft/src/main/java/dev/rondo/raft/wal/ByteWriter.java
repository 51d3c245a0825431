package dev.rondo.raft.wal;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * An array of bytes that grows at its end. Numbers have a fixed size, or are varints: 7 bits in each byte, low bits
 * first. Used by one thread at a time.
 */
final class ByteWriter {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int INITIAL_BYTES = 128;
    /** An array that was needed for a large content is not kept. */
    private static final int MAX_SPARE_BYTES = 4 << 20;
    /** The largest array that every JVM can have. */
    private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

    private byte[] bytes = new byte[INITIAL_BYTES];
    private int size;

    int size() {
        return size;
    }

    /** The content is in the first {@link #size} bytes. */
    byte[] array() {
        return bytes;
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    void clear() {
        size = 0;
        if (bytes.length > MAX_SPARE_BYTES) {
            bytes = new byte[INITIAL_BYTES];
        }
    }

    void writeByte(int value) {
        int at = grow(1); // can replace the array
        bytes[at] = (byte) value;
    }

    void writeInt(int value) {
        int at = grow(Integer.BYTES);
        INTS.set(bytes, at, value);
    }

    void writeLong(long value) {
        int at = grow(Long.BYTES);
        LONGS.set(bytes, at, value);
    }

    void writeVarint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            writeByte((int) (rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        writeByte((int) rest);
    }

    void write(byte[] source, int from, int to) {
        int at = grow(to - from);
        System.arraycopy(source, from, bytes, at, to - from);
    }

    /** Leaves the buffer as it is. */
    void write(ByteBuffer source) {
        int at = grow(source.remaining());
        source.get(source.position(), bytes, at, source.remaining());
    }

    /** Replaces a number that was written before. */
    void setInt(int offset, int value) {
        INTS.set(bytes, offset, value);
    }

    /** Makes room, and returns its offset. */
    private int grow(int count) {
        int at = size;
        if (count > MAX_BYTES - size) {
            throw new IllegalStateException("more than " + MAX_BYTES + " bytes");
        }
        size += count;
        if (size > bytes.length) {
            long doubled = 2L * bytes.length;
            bytes = Arrays.copyOf(bytes, (int) Math.min(MAX_BYTES, Math.max(size, doubled)));
        }
        return at;
    }
}
