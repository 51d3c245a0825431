package dev.rondo.server.modules.filters;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The bits, buckets or counters of a value, in the byte order of its RDB form. The length is fixed. A small table is
 * one array. A large one has chunks, which its copies share until they change.
 */
final class Table {
    static final int MAX_BYTES = Integer.MAX_VALUE - ChunkPool.LARGE_CHUNK_BYTES;
    static final long MAX_COUNTER = 0xffff_ffffL;

    private static final int MAX_ARRAY_BYTES = 8 * 1024;
    private static final int OBJECT_BYTES = 40;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final StringBytes bytes;

    private Table(StringBytes bytes) {
        this.bytes = bytes;
    }

    static Table ofZeros(long length) {
        if (length <= MAX_ARRAY_BYTES) {
            return new Table(StringBytes.of(new byte[(int) length]));
        }
        ChunkedString chunks = new ChunkedString();
        chunks.growTo(Math.toIntExact(length), ChunkPool.NONE);
        return new Table(chunks);
    }

    static Table load(ModuleReader in) throws RdbFormatException {
        ChunkedString chunks = in.readChunks();
        return new Table(chunks.length() <= MAX_ARRAY_BYTES ? StringBytes.of(chunks.toByteArray()) : chunks);
    }

    static Table load(ModuleReader in, long length) throws RdbFormatException {
        Table table = load(in);
        Fields.check(table.length() == length, "dimensions");
        return table;
    }

    static long footprintBytes(long length) {
        return OBJECT_BYTES
                + (length <= MAX_ARRAY_BYTES
                        ? ObjectSize.ofArray(length)
                        : ChunkedString.footprintBytes(Math.toIntExact(length)));
    }

    /** The result of {@link Value#pieces} for all types of this module. */
    static long piecesOf(Value value) {
        return 1 + value.footprintBytes() / MAX_ARRAY_BYTES;
    }

    StringBytes bytes() {
        return bytes;
    }

    int length() {
        return bytes.length();
    }

    int get(int index) {
        return Byte.toUnsignedInt(bytes.get(index));
    }

    void set(int index, int value) {
        bytes.set(index, value);
    }

    /** Reads the table as unsigned numbers of 32 bits. The size of a chunk is a multiple of theirs. */
    long counter(int index) {
        int at = index * Integer.BYTES;
        return Integer.toUnsignedLong((int) INTS.get(bytes.arrayAt(at), bytes.offsetAt(at)));
    }

    void setCounter(int index, long value) {
        int at = index * Integer.BYTES;
        INTS.set(bytes.writableArrayAt(at), bytes.offsetAt(at), (int) value);
    }

    Table copy() {
        return new Table(bytes instanceof ChunkedString chunks ? chunks.share() : StringBytes.of(bytes.toByteArray()));
    }
}
