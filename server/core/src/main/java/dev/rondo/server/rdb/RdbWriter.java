package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringBytes.RunVisitor;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes values in the encodings of Redis's RDB format into one growing array. DUMP payloads, snapshots and slot
 * transfers consist of such values. Used by one thread at a time.
 */
public final class RdbWriter {
    /** The RDB version of Redis 7.0, which newer versions can read. Its encodings are used wherever they suffice. */
    public static final int VERSION = 10;
    /** The RDB version of Redis 7.4, the first one with expiring fields. */
    public static final int VERSION_WITH_NEW_TYPES = 12;

    /** The RDB version of Redis 8.8. */
    private static final int VERSION_WITH_ARRAYS = 14;

    private static final int SHORTEST_COMPRESSED = 21;
    static final int MIN_BYTES_SAVED = 4;
    /** A longer string is written in blocks. */
    private static final int MAX_AT_ONCE_BYTES = 1 << 20;

    /** With a drain, the array does not grow if it has this many bytes. */
    private static final int DRAINED_BYTES = 1 << 16;

    private static final int LONGEST_INTEGER_CHARS = 11;

    /** Takes the written bytes away, and calls {@link #reset}. */
    @FunctionalInterface
    public interface Drain {
        void run() throws IOException;
    }

    private final Dialect dialect;
    private @Nullable Drain drain;
    private byte[] buffer;
    private int size;
    private final @Nullable Lzf lzf; // null if nothing is compressed
    private final CompressionHeuristic odds = new CompressionHeuristic();
    private byte[] compressed = {};

    public RdbWriter() {
        this(256);
    }

    public RdbWriter(int initialBytes) {
        this(initialBytes, new Lzf(), Dialect.RONDO);
    }

    public RdbWriter(Dialect dialect, boolean compresses) {
        this(256, compresses ? new Lzf() : null, dialect);
    }

    private RdbWriter(int initialBytes, @Nullable Lzf lzf, Dialect dialect) {
        this.dialect = dialect;
        this.buffer = new byte[initialBytes];
        this.lzf = lzf;
    }

    /**
     * Creates a writer that does not compress strings, for cases where time matters more than size. Any reader can read
     * them.
     */
    public static RdbWriter uncompressed() {
        return new RdbWriter(Dialect.RONDO, false);
    }

    public Dialect dialect() {
        return dialect;
    }

    /** Returns the array with the written bytes: {@code array()[0..size())}. Valid until the next write. */
    public byte[] array() {
        return buffer;
    }

    public int size() {
        return size;
    }

    /**
     * Runs code that writes to this writer, and calls the drain whenever the array is full. So a value of any type and
     * size needs only a small array. The last bytes stay in it.
     */
    public void writeThrough(Drain newDrain, Runnable writing) throws IOException {
        drain = newDrain;
        try {
            writing.run();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        } finally {
            drain = null;
        }
    }

    /** Discards the written bytes. */
    public void reset() {
        size = 0;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    /** Returns the type byte that precedes the value. */
    static int typeOf(Object value, Dialect dialect) {
        return value instanceof RdbValue collection ? collection.rdbType(dialect) : RdbReader.TYPE_STRING;
    }

    /** Returns the RDB version that a reader must support for a value with this type byte. */
    public static int versionOf(int type) {
        if (type >= RdbReader.VALKEY) {
            return RdbReader.VALKEY_VERSION;
        }
        if (type > RdbReader.LAST_TYPE_OF_REDIS_7) {
            return VERSION_WITH_ARRAYS;
        }
        return type <= RdbReader.LAST_COMMON_TYPE ? VERSION : VERSION_WITH_NEW_TYPES;
    }

    /**
     * Writes a key of an RDB file.
     *
     * @param expireAtMs Unix time in milliseconds, or a negative number for none
     * @return the RDB version that a reader must support
     * @throws UnloadableValueException if the dialect has no encoding for the value. Nothing is written then
     */
    public int writeKey(byte[] key, long expireAtMs, Object value) {
        int version = beginKey(key, expireAtMs, value);
        writeValue(value);
        return version;
    }

    /**
     * Writes a key with a string value, as {@link #writeKey} does. The key is {@code bytes[keyFrom..keyTo)}, and the
     * value is {@code bytes[keyTo..valueTo)}.
     */
    public int writeStringKey(byte[] bytes, int keyFrom, int keyTo, int valueTo, long expireAtMs) {
        writeExpiry(expireAtMs);
        writeByte(RdbReader.TYPE_STRING);
        writeString(bytes, keyFrom, keyTo);
        writeString(bytes, keyTo, valueTo);
        return VERSION;
    }

    /** As {@link #writeKey}, but writes only what precedes the value. */
    public int beginKey(byte[] key, long expireAtMs, Object value) {
        String unloadable = dialect.unloadableKind(value);
        if (unloadable != null) {
            throw new UnloadableValueException(key, unloadable, dialect);
        }
        writeExpiry(expireAtMs);
        int type = typeOf(value, dialect);
        writeByte(type);
        writeString(key);
        return versionOf(type);
    }

    private void writeExpiry(long expireAtMs) {
        if (expireAtMs >= 0) {
            writeByte(RdbOpcode.EXPIRY_MS);
            writeLittleEndian(expireAtMs, Long.BYTES);
        }
    }

    /** Writes the value, without its type. */
    public void writeValue(Object value) {
        if (value instanceof RdbValue collection) {
            collection.writeTo(this);
        } else {
            writeString(value);
        }
    }

    /** Writes what precedes the bytes of an uncompressed string value: its type and length. */
    public void beginString(int length) {
        writeByte(RdbReader.TYPE_STRING);
        writeLength(length);
    }

    /** Writes the bytes of a listpack as a string. */
    public void writeListpack(Listpack pack) {
        if (dialect.hasShortBackLengths()) {
            writeString(pack.withShortBackLengths());
            return;
        }
        if (lzf != null || drain != null && pack.sizeBytes() > MAX_AT_ONCE_BYTES) {
            writeString(pack.toByteArray());
            return;
        }
        writeLength(pack.sizeBytes());
        ensure(pack.sizeBytes());
        pack.copyTo(buffer, size);
        size += pack.sizeBytes();
    }

    /** Writes a double in 8 bytes. */
    public void writeDouble(double value) {
        writeLittleEndian(Double.doubleToRawLongBits(value), Double.BYTES);
    }

    /** Writes a string value in any of its forms. May use an integer or compressed data if that is shorter. */
    public void writeString(Object string) {
        if (string instanceof Long number) {
            if (number == (int) (long) number) {
                writeEncodedInteger((int) (long) number);
            } else {
                writePlain(Ascii.decimal(number), 0, Ascii.length(number));
            }
            return;
        }
        if (string instanceof ChunkedString chunked && (chunked.isLarge() || lzf == null)) {
            writeRuns(chunked::forEachRun);
        } else {
            byte[] bytes = StringValue.bytes(string);
            writeString(bytes, 0, bytes.length);
        }
    }

    /** Writes a string that need not be in memory. It is asked twice for its bytes, and must give the same runs. */
    void writeRuns(Consumer<RunVisitor> string) {
        LargeStringWriter blocks = new LargeStringWriter(string, this);
        if (drain == null) {
            ensure(blocks.bodyBytes());
        }
        blocks.writeBody();
    }

    /** The compressor; null if this writer does not compress. */
    @Nullable Lzf lzf() {
        return lzf;
    }

    /** Writes {@code bytes[from..to)} as a string. */
    public void writeString(byte[] bytes, int from, int to) {
        int length = to - from;
        if (length <= LONGEST_INTEGER_CHARS && Ascii.isLong(bytes, from, to)) {
            long number = Ascii.toLong(bytes, from, to);
            if (number == (int) number) {
                writeEncodedInteger((int) number);
                return;
            }
        }
        if (length > MAX_AT_ONCE_BYTES) {
            writeRuns(StringBytes.of(bytes, from, length)::forEachRun);
        } else if (lzf == null
                || length < SHORTEST_COMPRESSED
                || !odds.shouldTry(length)
                || !writeCompressed(lzf, bytes, from, length)) {
            writePlain(bytes, from, length);
        }
    }

    private void writePlain(byte[] bytes, int from, int length) {
        writeLength(length);
        writeBytes(bytes, from, length);
    }

    private void writeEncodedInteger(int number) {
        if (number == (byte) number) {
            writeByte(RdbReader.ENCODED | RdbReader.ENCODED_INT8);
            writeByte(number);
        } else if (number == (short) number) {
            writeByte(RdbReader.ENCODED | RdbReader.ENCODED_INT16);
            writeLittleEndian(number, Short.BYTES);
        } else {
            writeByte(RdbReader.ENCODED | RdbReader.ENCODED_INT32);
            writeLittleEndian(number, Integer.BYTES);
        }
    }

    private boolean writeCompressed(Lzf lzf, byte[] bytes, int from, int length) {
        int maxBytes = (int) Lzf.maxCompressed(length);
        if (compressed.length < maxBytes) {
            compressed = new byte[maxBytes];
        }
        int compressedLength = lzf.compress(bytes, from, from + length, compressed);
        if (compressedLength > length - MIN_BYTES_SAVED) {
            return false;
        }
        odds.succeeded(length);
        writeByte(RdbReader.ENCODED | RdbReader.ENCODED_LZF);
        writeLength(compressedLength);
        writeLength(length);
        writeBytes(compressed, 0, compressedLength);
        return true;
    }

    /** Writes a length, or any other unsigned number, in its shortest encoding. */
    public void writeLength(long length) {
        if (length >= 0 && length < 1 << 6) {
            writeByte((int) length);
        } else if (length >= 0 && length < 1 << 14) {
            writeByte(RdbReader.LENGTH_14_BITS | (int) length >>> 8);
            writeByte((int) length);
        } else if (length >= 0 && length <= 0xffff_ffffL) {
            writeByte(RdbReader.LENGTH_32_BITS);
            writeBigEndian(length, Integer.BYTES);
        } else {
            writeByte(RdbReader.LENGTH_64_BITS);
            writeBigEndian(length, Long.BYTES);
        }
    }

    public void writeByte(int value) {
        ensure(1);
        buffer[size++] = (byte) value;
    }

    public void writeBytes(byte[] bytes, int offset, int length) {
        ensure(length);
        System.arraycopy(bytes, offset, buffer, size, length);
        size += length;
    }

    /** Writes the low {@code count} bytes in little-endian order. */
    public void writeLittleEndian(long value, int count) {
        for (int i = 0; i < count; i++) {
            writeByte((int) (value >>> 8 * i));
        }
    }

    private void writeBigEndian(long value, int count) {
        for (int i = count - 1; i >= 0; i--) {
            writeByte((int) (value >>> 8 * i));
        }
    }

    private void ensure(long more) {
        if (buffer.length - size < more) {
            makeRoom(more);
        }
    }

    private void makeRoom(long more) {
        if (drain != null && size >= DRAINED_BYTES) {
            try {
                drain.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        long needed = size + more;
        if (needed > RdbReader.MAX_ARRAY) {
            throw new OutOfMemoryError("value larger than 2 GB");
        }
        if (needed > buffer.length) {
            buffer = Arrays.copyOf(buffer, (int) Math.min(RdbReader.MAX_ARRAY, Math.max(needed, 2L * size)));
        }
    }
}
