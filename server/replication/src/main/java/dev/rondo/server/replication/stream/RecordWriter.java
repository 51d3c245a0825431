package dev.rondo.server.replication.stream;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.rdb.RdbWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Builds one record at a time: a 4-byte length of what follows, the kind, and the fields. Numbers have a variable
 * length (7 bits per byte, lowest first), except where noted. Reusable. Confined to one thread.
 */
public final class RecordWriter {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int LENGTH_BYTES = 4;
    private static final int KEPT_BYTES = 256 * 1024;

    private RdbWriter values = RdbWriter.uncompressed();
    private byte[] bytes = new byte[1024];
    private int size;

    /** Starts a record and discards the previous one. */
    public RecordWriter begin(RecordKind kind) {
        return begin(kind.code);
    }

    /** As the other method, for a log with its own kinds of records. */
    public RecordWriter begin(byte kind) {
        if (bytes.length > KEPT_BYTES) {
            bytes = new byte[KEPT_BYTES];
        }
        size = LENGTH_BYTES;
        return put(kind);
    }

    /** Writes the index of a constant, in one byte. */
    public RecordWriter put(Enum<?> constant) {
        return put((byte) constant.ordinal());
    }

    /** Writes the length. The record is {@code array()[0..size())} until the next {@link #begin}. */
    public void end() {
        int length = size - LENGTH_BYTES;
        bytes[0] = (byte) (length >>> 24);
        bytes[1] = (byte) (length >>> 16);
        bytes[2] = (byte) (length >>> 8);
        bytes[3] = (byte) length;
    }

    /** A copy of the record without its length. */
    public byte[] content() {
        return Arrays.copyOfRange(bytes, LENGTH_BYTES, size);
    }

    /** The size of the record without its length. */
    public int contentBytes() {
        return size - LENGTH_BYTES;
    }

    /** Copies the record without its length. */
    public void copyContent(byte[] to, int offset) {
        System.arraycopy(bytes, LENGTH_BYTES, to, offset, contentBytes());
    }

    public byte[] array() {
        return bytes;
    }

    public int size() {
        return size;
    }

    /** Adds bytes that the caller writes into the {@link #array}, and returns their offset. */
    public int reserve(int count) {
        ensure(count);
        size += count;
        return size - count;
    }

    public RecordWriter put(byte value) {
        ensure(1);
        bytes[size++] = value;
        return this;
    }

    public RecordWriter number(long value) {
        ensure(Varints.MAX_BYTES);
        size = Varints.write(bytes, size, value);
        return this;
    }

    /** Writes 8 bytes, highest first. For large numbers, this is shorter than {@link #number}. */
    public RecordWriter fixed(long value) {
        ensure(Long.BYTES);
        LONGS.set(bytes, size, value);
        size += Long.BYTES;
        return this;
    }

    /** Writes a length and the bytes. */
    public RecordWriter bytes(byte[] value) {
        return bytes(value, 0, value.length);
    }

    /** Writes a length and a part of an array. */
    public RecordWriter bytes(byte[] value, int offset, int length) {
        return number(length).append(value, offset, length);
    }

    private RecordWriter append(byte[] value, int offset, int length) {
        ensure(length);
        System.arraycopy(value, offset, bytes, size, length);
        size += length;
        return this;
    }

    /** Writes a part of an array as a string value, for {@link RecordReader#value}. It copies the bytes only once. */
    public RecordWriter string(byte[] array, int offset, int length) {
        values.reset();
        values.beginString(length);
        return number((long) values.size() + length)
                .append(values.array(), 0, values.size())
                .append(array, offset, length);
    }

    /** Writes a value of any type, as bytes with its RDB type and encoding. */
    public RecordWriter value(Object value) {
        if (value instanceof byte[] string) {
            return string(string, 0, string.length);
        }
        values.reset();
        if (value instanceof ChunkedString string) {
            values.beginString(string.length());
            number((long) values.size() + string.length()).append(values.array(), 0, values.size());
            ensure(string.length());
            string.forEachRun(this::append);
            return this;
        }
        DataType.of(value).codec().writeForNode(value, values);
        bytes(values.array(), 0, values.size());
        if (values.size() > KEPT_BYTES) {
            values = RdbWriter.uncompressed();
        }
        return this;
    }

    private void ensure(int more) {
        if (bytes.length - size < more) {
            long wanted = Math.max((long) size + more, 2L * bytes.length);
            if ((long) size + more > Integer.MAX_VALUE - 16) {
                throw new IllegalStateException("record larger than 2 GB");
            }
            bytes = Arrays.copyOf(bytes, (int) Math.min(wanted, Integer.MAX_VALUE - 16));
        }
    }
}
