package dev.rondo.server.encoding;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.rondo.server.resp.Ascii;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The value of a string key, in one of four forms:
 *
 * <ul>
 *   <li>{@link Long}: Redis's encoding "int"
 *   <li>an immutable {@code byte[]}: "embstr" if it has up to 41 bytes together with its key, else "raw"
 *   <li>a {@link RawString}: "raw" at any length
 *   <li>a {@link ChunkedString}: "raw"; valid only until its key changes, unless it is a {@link #copy}
 * </ul>
 *
 * <p>Parameters named {@code string} accept all four. A slot also accepts a {@link StringBytes.Slice} that is too long
 * for "int" and "embstr", and copies it. Pure functions.
 */
public final class StringValue {
    public static final int MAX_EMBEDDED_BYTES = 41;

    public static final StringBytes EMPTY = StringBytes.of(new byte[0]);

    /** A slot keeps longer strings in chunks. */
    public static final int MAX_PACKED_BYTES = 15 * 1024;

    /** A string that was changed in place. Redis never calls it "int" or "embstr". A slot may write into the array. */
    public record RawString(byte[] bytes) {}

    private StringValue() {}

    /** The form that Redis chooses for bytes set by a client: an integer if the bytes are its canonical form. */
    public static Object of(byte[] bytes) {
        // The first byte rules out most values without parsing.
        if (bytes.length > 0 && bytes.length <= Ascii.MAX_LONG_DIGITS && (bytes[0] <= '9') && Ascii.isLong(bytes)) {
            return Ascii.toLong(bytes);
        }
        return bytes;
    }

    public static boolean isString(Object value) {
        return value instanceof byte[]
                || value instanceof Long
                || value instanceof RawString
                || value instanceof ChunkedString;
    }

    /** The length in bytes. */
    public static int length(Object string) {
        if (string instanceof byte[] bytes) {
            return bytes.length;
        }
        return string instanceof Long number
                ? Ascii.length(number)
                : view(string).length();
    }

    /** The bytes in one array that never changes. For a string that may be long, prefer {@link #view}. */
    public static byte[] bytes(Object string) {
        if (string instanceof byte[] bytes) {
            return bytes;
        }
        return string instanceof Long number
                ? Ascii.decimal(number)
                : view(string).toByteArray();
    }

    /** The bytes where they are, without a copy. */
    public static StringBytes view(Object string) {
        if (string instanceof RawString raw) {
            return StringBytes.of(raw.bytes);
        }
        if (string instanceof Long number) {
            return StringBytes.of(Ascii.decimal(number));
        }
        return string instanceof byte[] bytes ? StringBytes.of(bytes) : (StringBytes) string;
    }

    /** The digest that DIGEST returns: the XXH3 hash of the bytes as 16 hexadecimal digits in lower case. */
    public static String digest(StringBytes bytes) {
        HashStream64 hash = Hashing.xxh3_64().hashStream();
        bytes.forEachRun(hash::putBytes);
        return HexFormat.of().toHexDigits(hash.getAsLong());
    }

    /** Redis's name for the encoding: "int", "embstr" or "raw". */
    public static String encoding(Object string, int keyLength) {
        if (string instanceof Long) {
            return "int";
        }
        return string instanceof byte[] bytes && bytes.length <= MAX_EMBEDDED_BYTES - keyLength ? "embstr" : "raw";
    }

    /** A new "raw" string that may be changed through its {@link #view}: {@code start}, and zeros up to a length. */
    public static Object padded(StringBytes start, int length, ChunkPool pool) {
        if (length <= MAX_PACKED_BYTES) {
            byte[] bytes = new byte[length];
            StringBytes.of(bytes).write(0, start);
            return new RawString(bytes);
        }
        ChunkedString string = new ChunkedString();
        string.append(start, pool);
        string.growTo(length, pool);
        return string;
    }

    /** About the memory that the bytes of a string take in a slot. */
    public static long storedBytes(int length) {
        return length > MAX_PACKED_BYTES ? ChunkedString.footprintBytes(length) : ObjectSize.ofArray(length);
    }

    /** The form in which a slot keeps a value of any type: chunks for a long string, otherwise the value itself. */
    public static Object stored(Object value, ChunkPool pool) {
        if (value instanceof StringBytes.Slice slice) {
            return slice.length() > MAX_PACKED_BYTES ? padded(slice, slice.length(), pool) : slice;
        }
        Object content = value instanceof RawString raw ? raw.bytes : value;
        return content instanceof byte[] bytes && bytes.length > MAX_PACKED_BYTES
                ? padded(StringBytes.of(bytes), bytes.length, pool)
                : value;
    }

    /** A value of any type that may be kept as an object. A slice is copied, because its array will change. */
    public static Object owned(Object value) {
        return value instanceof StringBytes.Slice slice ? slice.toByteArray() : value;
    }

    /** Called when a key has lost a value of any type. A string in chunks can't be used afterwards. */
    public static void release(@Nullable Object value, ChunkPool pool) {
        if (value instanceof ChunkedString string) {
            string.release(pool);
        }
    }

    /** A copy that outlives any change of the key. It takes only microseconds, and needs no release. */
    public static Object copy(Object string) {
        if (string instanceof ChunkedString chunked) {
            return chunked.isLarge() ? chunked.share() : chunked.toByteArray();
        }
        return string instanceof RawString raw ? new RawString(raw.bytes.clone()) : string;
    }
}
