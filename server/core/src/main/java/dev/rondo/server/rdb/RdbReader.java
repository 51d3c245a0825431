package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads values in the encodings of Redis's RDB format, from an array or a longer source. Allocates memory in proportion
 * to the bytes that are left in the array or source, whatever lengths they claim. Used by one thread at a time.
 */
public final class RdbReader {
    /** The newest supported RDB version of Redis: that of Redis 8.8. */
    public static final int MAX_VERSION = 14;
    /** The RDB version of Valkey 9.0. Older ones have those of Redis 7.2 and before. */
    static final int VALKEY_VERSION = 80;
    /** Added to types that mean something else in a file of Valkey than in one of Redis. */
    public static final int VALKEY = 1 << 8;

    /** The last type that means the same in all files. */
    private static final int LAST_SHARED_TYPE = 21;
    /** The last type that every Redis version since 7.0 can read. */
    static final int LAST_COMMON_TYPE = 19;
    /** The highest type that Redis 7.4 can read. */
    static final int LAST_TYPE_OF_REDIS_7 = 25;

    public static final int TYPE_STRING = 0;
    public static final int TYPE_ARRAY = 28;

    static final int LENGTH_14_BITS = 0x40;
    static final int LENGTH_32_BITS = 0x80;
    static final int LENGTH_64_BITS = 0x81;
    static final int ENCODED = 0xc0;
    static final int ENCODED_INT8 = 0;
    static final int ENCODED_INT16 = 1;
    static final int ENCODED_INT32 = 2;
    static final int ENCODED_LZF = 3;

    private static final int FORM_BITS = 0xc0;

    /** Size of the part of a source that is in memory. Larger values have more. */
    private static final int WINDOW_BYTES = 1 << 18;

    public static final int MAX_ARRAY = Integer.MAX_VALUE - 16;

    /** Bytes that need not fit into memory together. */
    public interface Source {
        /** The number of bytes that {@link #read} has not returned yet. */
        long remaining();

        /** Reads at least one byte and at most {@code length} bytes. Must not be called at the end. */
        int read(byte[] into, int from, int length) throws IOException, RdbFormatException;
    }

    private final @Nullable Source source; // null if the array has all bytes
    private boolean isOfValkey;
    private boolean skipsDuplicateCheck;
    private LongConsumer room = more -> {};
    private byte[] bytes;
    private int end;
    private int at;

    /** Reads {@code bytes[from..to)}. */
    public RdbReader(byte[] bytes, int from, int to) {
        this.source = null;
        this.bytes = bytes;
        this.at = from;
        this.end = to;
    }

    public RdbReader(Source source) {
        this(source, WINDOW_BYTES);
    }

    private RdbReader(Source source, int windowBytes) {
        this.source = source;
        this.bytes = new byte[windowBytes];
    }

    /** Announces the memory that values will take beyond their encoded size. The receiver may throw. */
    void beforeExpanding(LongConsumer newRoom) {
        room = newRoom;
    }

    /** Must be called before a value takes much more memory than its encoding. Rejects a RESTORE that has no room. */
    public void requireRoom(long moreBytes) {
        room.accept(moreBytes);
    }

    /**
     * Reads what another node has written to {@code bytes[from..to)}. Listpacks are not searched for
     * duplicates then. A replica of Redis trusts its primary in the same way.
     */
    public static RdbReader ofRondo(byte[] bytes, int from, int to) {
        RdbReader reader = new RdbReader(bytes, from, to);
        reader.skipsDuplicateCheck = true;
        return reader;
    }

    /** Whether a version is supported. */
    static boolean supports(int version) {
        return version >= 1 && version <= MAX_VERSION || version == VALKEY_VERSION;
    }

    /** Sets the RDB version of the bytes. Until then, they have one of Redis. */
    void version(int version) {
        isOfValkey = version == VALKEY_VERSION;
    }

    boolean isOfValkey() {
        return isOfValkey;
    }

    /** The number of bytes that were not read yet. */
    public long remaining() {
        return end - at + (source == null ? 0 : source.remaining());
    }

    /** Makes the next bytes available in the array. */
    private void require(long count) throws RdbFormatException {
        if (count < 0 || count > end - at) {
            fetch(count);
        }
    }

    private void fetch(long count) throws RdbFormatException {
        if (source == null || count < 0 || count > remaining()) {
            throw truncated();
        }
        byte[] window = bytes;
        if (count > bytes.length || bytes.length > WINDOW_BYTES) {
            window = new byte[Math.max(WINDOW_BYTES, checked(count))];
        }
        System.arraycopy(bytes, at, window, 0, end - at);
        end -= at;
        at = 0;
        bytes = window;
        end = read(source, bytes, end, (int) count);
    }

    /** Reads until the array is filled up to {@code least} or further. Returns the end of the bytes. */
    private static int read(Source source, byte[] into, int from, int least) throws RdbFormatException {
        int filled = from;
        try {
            while (filled < least) {
                filled += source.read(into, filled, into.length - filled);
            }
        } catch (IOException e) {
            throw new RdbFormatException("the bytes can't be read: " + e.getMessage(), e);
        }
        return filled;
    }

    private static int checked(long length) throws RdbFormatException {
        if (length > MAX_ARRAY) {
            throw new RdbFormatException("a value is larger than 2 GB");
        }
        return (int) length;
    }

    /** Returns the index of the next byte in the array. */
    public int position() {
        return at;
    }

    /** Reads a value. {@link #readByte} has returned its type before. */
    public Object readValue(int type, RdbValue.Decoder types) throws RdbFormatException {
        Object value = readAnyValue(type, types);
        if (value instanceof RdbValue collection && collection.isEmpty()) {
            throw new RdbFormatException("empty collection");
        }
        return value;
    }

    /** As {@link #readValue}, but also reads empty collections, which old files may contain. */
    Object readAnyValue(int type, RdbValue.Decoder types) throws RdbFormatException {
        return types.decode(typeOf(type), this);
    }

    /** The type that a type byte means in this RDB version. */
    public int typeOf(int typeByte) {
        return isOfValkey && typeByte > LAST_SHARED_TYPE ? VALKEY + typeByte : typeByte;
    }

    /** Reads a string as bytes, whatever its encoding. */
    public byte[] readStringBytes() throws RdbFormatException {
        Object string = beginString();
        if (string instanceof Source large) {
            byte[] all = new byte[checked(large.remaining())];
            read(large, all, 0, all.length);
            return all;
        }
        return StringValue.bytes(string);
    }

    /** Reads the number of elements that follow. Each element takes at least one byte. */
    public int readCount() throws RdbFormatException {
        return readCount(1);
    }

    /** Reads the number of elements that follow. Each element takes at least {@code minBytes}. */
    public int readCount(int minBytes) throws RdbFormatException {
        long count = readLength();
        if (count < 0 || count > remaining() / minBytes) {
            throw truncated();
        }
        room.accept(count * ObjectSize.MEMBER_BYTES);
        return checked(count);
    }

    /** Reads a string that contains a listpack. */
    public Listpack readListpack() throws RdbFormatException {
        Listpack pack = Listpack.of(readStringBytes());
        if (pack == null) {
            throw new RdbFormatException("damaged listpack");
        }
        return pack;
    }

    /** Reads a listpack in which the first element and every {@code step}th one after it must all differ. */
    public Listpack readDistinct(int step) throws RdbFormatException {
        Listpack pack = readListpack();
        if (!skipsDuplicateCheck && ListpackDuplicates.occurIn(pack, step)) {
            throw new RdbFormatException("field or member repeated");
        }
        return pack;
    }

    /** Reads a double of 8 bytes. */
    public double readDouble() throws RdbFormatException {
        return Double.longBitsToDouble(readLittleEndian(Double.BYTES));
    }

    /** Reads a string in the form in which the keyspace stores it. */
    public Object readString() throws RdbFormatException {
        Object string = beginString();
        if (string instanceof Source large) {
            ChunkedString chunks = new ChunkedString();
            new RdbReader(large, ChunkPool.LARGE_CHUNK_BYTES).appendTo(chunks, large.remaining());
            return chunks;
        }
        return string;
    }

    /** Returns a reader for the bytes of a string of any size. It must be at its end before this one goes on. */
    RdbReader openString() throws RdbFormatException {
        Object string = beginString();
        if (string instanceof Source large) {
            return new RdbReader(large);
        }
        byte[] small = StringValue.bytes(string);
        return new RdbReader(small, 0, small.length);
    }

    /** Reads a small string. For a large one, reads only the header, and returns the {@link Source} of its bytes. */
    private Object beginString() throws RdbFormatException {
        int first = readByte();
        if ((first & FORM_BITS) != ENCODED) {
            long length = length(first);
            return length <= ChunkedString.MAX_SMALL_BYTES ? StringValue.of(readBytes(length)) : sourceOfNext(length);
        }
        return switch (first & ~FORM_BITS) {
            case ENCODED_INT8 -> readLittleEndian(Byte.BYTES);
            case ENCODED_INT16 -> readLittleEndian(Short.BYTES);
            case ENCODED_INT32 -> readLittleEndian(Integer.BYTES);
            case ENCODED_LZF -> beginCompressed();
            default -> throw new RdbFormatException("unknown string encoding " + first);
        };
    }

    private Source sourceOfNext(long count) throws RdbFormatException {
        long after = remaining() - count;
        if (after < 0) {
            throw truncated();
        }
        return new Source() {
            @Override
            public long remaining() {
                return RdbReader.this.remaining() - after;
            }

            @Override
            public int read(byte[] into, int from, int length) throws RdbFormatException {
                return readSome(into, from, (int) Math.min(length, remaining()));
            }
        };
    }

    /** Reads at least one byte and at most {@code length} bytes. Returns their number. */
    public int readSome(byte[] into, int from, int length) throws RdbFormatException {
        require(1);
        int count = Math.min(length, end - at);
        readInto(into, from, count);
        return count;
    }

    private Object beginCompressed() throws RdbFormatException {
        long compressedLength = readLength();
        long length = readLength();
        if (compressedLength < 0 || compressedLength > remaining()) {
            throw truncated();
        }
        if (length < 0 || length > MAX_ARRAY || Lzf.minCompressed(length) > compressedLength) {
            throw new RdbFormatException("impossible length " + length);
        }
        room.accept(length);
        if (length > ChunkedString.MAX_SMALL_BYTES) {
            return new Lzf.Expansion(this, compressedLength, length);
        }
        require(compressedLength);
        byte[] expanded = new byte[(int) length];
        int compressedEnd = at + (int) compressedLength;
        if (length > 0) { // like Redis: its decoder returns 0 both for an error and for no bytes
            Lzf.expand(bytes, at, compressedEnd, expanded);
        }
        at = compressedEnd;
        return StringValue.of(expanded);
    }

    /** Reads a length or any other unsigned number. */
    public long readLength() throws RdbFormatException {
        return length(readByte());
    }

    /** As {@link #readLength}, but leaves the number unread. */
    public long peekLength() throws RdbFormatException {
        require(Math.min(1 + Long.BYTES, remaining()));
        int start = at;
        long length = readLength();
        at = start;
        return length;
    }

    private long length(int first) throws RdbFormatException {
        if (first < LENGTH_14_BITS) {
            return first;
        }
        if (first < LENGTH_32_BITS) {
            return (first & 0x3fL) << 8 | readByte();
        }
        if (first == LENGTH_32_BITS) {
            return readBigEndian(Integer.BYTES);
        }
        if (first == LENGTH_64_BITS) {
            return readBigEndian(Long.BYTES);
        }
        if (first >= ENCODED) { // mark of an encoded string; Redis uses its low bits as a length
            return first & 0x3f;
        }
        throw new RdbFormatException("unknown length form " + first);
    }

    public byte[] readBytes(long length) throws RdbFormatException {
        if (source != null && length > end - at && length <= remaining()) {
            return readAcross(source, checked(length));
        }
        require(length);
        byte[] result = Arrays.copyOfRange(bytes, at, at + (int) length);
        at += (int) length;
        return result;
    }

    /** Appends the next bytes to a string. */
    public void appendTo(ChunkedString string, long count) throws RdbFormatException {
        if (count < 0 || count > remaining()) {
            throw truncated();
        }
        int length = checked(string.length() + count);
        while (string.length() < length) {
            require(1);
            int present = Math.min(length - string.length(), end - at);
            string.append(StringBytes.of(bytes, at, present), ChunkPool.NONE);
            at += present;
        }
    }

    /** Copies the next few bytes. */
    void readInto(byte[] target, int offset, int count) throws RdbFormatException {
        require(count);
        System.arraycopy(bytes, at, target, offset, count);
        at += count;
    }

    /** Reads more bytes than the array has, without a second copy of them. */
    private byte[] readAcross(Source from, int length) throws RdbFormatException {
        byte[] result = new byte[length];
        int present = end - at;
        System.arraycopy(bytes, at, result, 0, present);
        at = end;
        read(from, result, present, length);
        return result;
    }

    public int readByte() throws RdbFormatException {
        require(1);
        return bytes[at++] & 0xff;
    }

    /** Reads a signed number of {@code count} bytes in little-endian order. */
    public long readLittleEndian(int count) throws RdbFormatException {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value |= (long) readByte() << 8 * i;
        }
        int unused = Long.SIZE - 8 * count;
        return value << unused >> unused;
    }

    private long readBigEndian(int count) throws RdbFormatException {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value = value << 8 | readByte();
        }
        return value;
    }

    private static RdbFormatException truncated() {
        return new RdbFormatException("unexpected end");
    }
}
