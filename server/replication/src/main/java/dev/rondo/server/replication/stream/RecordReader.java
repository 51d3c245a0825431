package dev.rondo.server.replication.stream;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.request.BorrowedValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Reads the fields of one record that {@link RecordWriter} wrote. Confined to one thread. */
public final class RecordReader {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private final byte[] bytes;
    private final int end;
    private int position;

    /** Reads {@code bytes[from..to)}, a record without its length. */
    public RecordReader(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.position = from;
        this.end = to;
    }

    /** Reads the remaining bytes of a buffer that has an array, and leaves its position as it is. */
    public static RecordReader of(ByteBuffer buffer) {
        return new RecordReader(
                buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.arrayOffset() + buffer.limit());
    }

    public RecordKind kind() {
        return RecordKind.of(next());
    }

    public byte next() {
        if (position == end) {
            throw new IllegalArgumentException("record ends early");
        }
        return bytes[position++];
    }

    /**
     * Reads what {@link RecordWriter#put(Enum)} wrote.
     *
     * @param all the constants of the enum, in their order
     * @param name what the error calls them
     */
    public <E extends Enum<E>> E oneOf(E[] all, String name) {
        int index = next();
        if (index < 0 || index >= all.length) {
            throw new IllegalArgumentException("unknown " + name + ": " + index);
        }
        return all[index];
    }

    public boolean hasMore() {
        return position < end;
    }

    /** Reads what {@link RecordWriter#number} wrote. */
    public long number() {
        byte[] source = bytes; // avoids the garbage collector's read barrier in the loop
        int last = position + Math.min(Varints.MAX_BYTES, end - position);
        long value = 0;
        for (int at = position, shift = 0; at < last; shift += 7) {
            byte b = source[at++];
            value |= (long) (b & 0x7f) << shift;
            if (b >= 0) {
                position = at;
                return value;
            }
        }
        throw new IllegalArgumentException(last == end ? "record ends early" : "number too long");
    }

    /** Reads a number that {@link RecordWriter#fixed} wrote. */
    public long fixed() {
        if (remaining() < Long.BYTES) {
            throw new IllegalArgumentException("record ends early");
        }
        long value = (long) LONGS.get(bytes, position);
        position += Long.BYTES;
        return value;
    }

    /** The number of unread bytes. */
    public int remaining() {
        return end - position;
    }

    /** Copies the unread bytes to a reader that stays valid when the message is gone. */
    public RecordReader copyRest() {
        return new RecordReader(Arrays.copyOfRange(bytes, position, end), 0, remaining());
    }

    public int slot() {
        long slot = number();
        if (slot < 0 || slot >= 16384) {
            throw new IllegalArgumentException("slot " + slot);
        }
        return (int) slot;
    }

    /** A reader for the unread bytes that has a position of its own. */
    public RecordReader duplicate() {
        return new RecordReader(bytes, position, end);
    }

    public void skipNumbers(int count) {
        for (int i = 0; i < count; i++) {
            number();
        }
    }

    /** Skips as many bytes as {@link #count} has returned. */
    public void skip(int length) {
        position += length;
    }

    /** As {@link #bytes(int)}, without a copy, for the argument at an index. */
    public BorrowedValue borrow(int index, int length) {
        skip(length);
        return BorrowedValue.inBuffer(index, bytes, position - length, length);
    }

    public byte[] bytes() {
        return bytes(count());
    }

    /** Reads as many bytes as {@link #count} has returned. */
    public byte[] bytes(int length) {
        byte[] value = Arrays.copyOfRange(bytes, position, position + length);
        position += length;
        return value;
    }

    /** Reads the number of the bytes or items that follow. */
    public int count() {
        long length = number();
        if (length < 0 || length > end - position) {
            throw new IllegalArgumentException("field of " + length + " bytes in a record with " + (end - position));
        }
        return (int) length;
    }

    /** Reads a value that {@link RecordWriter#value} wrote. */
    public Object value(DataTypes types) {
        int length = count();
        RdbReader reader =
                RdbReader.ofRondo(bytes, position, position + length); // no copy: it may fill most of the heap
        position += length;
        try {
            return reader.readValue(reader.readByte(), types);
        } catch (RdbFormatException e) {
            throw new IllegalArgumentException("bad value in a record", e);
        }
    }
}
