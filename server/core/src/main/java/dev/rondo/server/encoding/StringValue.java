package dev.rondo.server.encoding;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The value of a string key, in one of three forms:
 *
 * <ul>
 *   <li>{@link Long}: Redis's encoding "int"
 *   <li>an immutable {@code byte[]}: "embstr" up to 44 bytes, "raw" above
 *   <li>a {@link RawString}, which grows in place: "raw"
 * </ul>
 *
 * <p>Parameters named {@code string} accept all three. Pure functions.
 */
public final class StringValue {
    public static final int MAX_EMBEDDED_BYTES = 44;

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
        return value instanceof byte[] || value instanceof Long || value instanceof RawString;
    }

    /** The length in bytes. */
    public static int length(Object string) {
        if (string instanceof byte[] bytes) {
            return bytes.length;
        }
        return string instanceof Long number ? Ascii.length(number) : ((RawString) string).length();
    }

    /** The bytes, which the caller must not change. */
    public static byte[] bytes(Object string) {
        if (string instanceof byte[] bytes) {
            return bytes;
        }
        return string instanceof Long number ? Ascii.decimal(number) : ((RawString) string).toByteArray();
    }

    /**
     * An array that starts with the {@link #length} bytes of the value. It must not be changed, and is valid until the
     * value changes.
     */
    public static byte[] array(Object string) {
        return string instanceof RawString buffer ? buffer.array() : bytes(string);
    }

    /** Whether the string consists of these bytes. */
    public static boolean hasBytes(Object string, byte[] bytes) {
        int length = length(string);
        return length == bytes.length && Arrays.equals(array(string), 0, length, bytes, 0, length);
    }

    /** The digest that DIGEST returns: the XXH3 hash of the bytes as 16 hexadecimal digits in lower case. */
    public static String digest(Object string) {
        return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashBytesToLong(array(string), 0, length(string)));
    }

    /** Redis's name for the encoding: "int", "embstr" or "raw". */
    public static String encoding(Object string) {
        if (string instanceof Long) {
            return "int";
        }
        return string instanceof byte[] bytes && bytes.length <= MAX_EMBEDDED_BYTES ? "embstr" : "raw";
    }

    /** The value in the form that grows in place. Returns the same object if it has this form already. */
    public static RawString growing(Object string) {
        return string instanceof RawString buffer ? buffer : new RawString(bytes(string));
    }

    /**
     * Like {@link #growing(Object)}, for a string that is about to grow to {@code comingLength} bytes. A new array has
     * room for them, so the bytes are copied only once. The length stays the same.
     */
    public static RawString growing(Object string, int comingLength) {
        if (string instanceof RawString buffer) {
            return buffer;
        }
        byte[] bytes = bytes(string);
        return new RawString(Arrays.copyOf(bytes, RawString.capacityFor(comingLength, bytes.length)), bytes.length);
    }

    /** The size of the array that is needed to change a string in place up to a length; 0 if its own array will do. */
    public static long bytesToGrow(Object string, int comingLength) {
        int capacity = string instanceof RawString buffer ? buffer.array().length : length(string);
        boolean fits = string instanceof RawString && comingLength <= capacity;
        return fits ? 0 : ObjectSize.ofArray(RawString.capacityFor(comingLength, capacity));
    }

    /** A copy that is not affected by later changes of {@code string}. */
    public static Object copy(Object string) {
        return string instanceof RawString buffer ? RawString.owning(buffer.toByteArray()) : string;
    }

    /**
     * A string with room to grow: the bytes {@code [0..length)} of a larger array. The bytes after them are zero.
     */
    public static final class RawString {
        /** The array doubles up to this size, as in Redis. */
        private static final int USUAL_SPARE_BYTES = 1024 * 1024;
        /**
         * A large array grows by at least its length divided by this number. Unlike Redis, a JVM must copy the array
         * each time, so steps of a fixed size would take quadratic time.
         */
        private static final int GROWTH_DIVISOR = 8;
        /** JVMs refuse arrays that are a few elements longer. */
        private static final int LONGEST_ARRAY = Integer.MAX_VALUE - 16;

        private static final long OBJECT_BYTES = ObjectSize.of(ObjectSize.REFERENCE + 2 * 4);

        private byte[] bytes;
        private int length;
        private int accountedCapacity;

        public RawString(byte[] initial) {
            bytes = initial.clone();
            length = initial.length;
        }

        private RawString(byte[] given, int length) {
            this.bytes = given;
            this.length = length;
        }

        /** A string that takes ownership of the array. */
        public static RawString owning(byte[] given) {
            return new RawString(given, given.length);
        }

        public int length() {
            return length;
        }

        /** Bytes of memory in use. */
        public long footprintBytes() {
            return footprintBytes(bytes.length);
        }

        private static long footprintBytes(int capacity) {
            return OBJECT_BYTES + ObjectSize.ofArray(capacity);
        }

        /** Bytes of memory as last recorded in the account of the slot. */
        public long accountedBytes() {
            return footprintBytes(accountedCapacity);
        }

        /** Records the present size in memory and returns it. */
        public long account() {
            accountedCapacity = bytes.length;
            return footprintBytes();
        }

        /** The array that holds the bytes. Valid until the next change. */
        public byte[] array() {
            return bytes;
        }

        public byte[] toByteArray() {
            return Arrays.copyOf(bytes, length);
        }

        /** A read-only string that shares the array. {@link #leave} must be called before this string changes. */
        public RawString view() {
            return new RawString(bytes, length);
        }

        /** Gives this string a copy of the array, if it still shares the array with the view. */
        public void leave(RawString view) {
            if (bytes == view.bytes) {
                bytes = bytes.clone();
            }
        }

        public void append(byte[] more) {
            write(length, more);
        }

        /** Overwrites the bytes from {@code offset} on. A gap after the present end is filled with zero bytes. */
        public void write(int offset, byte[] patch) {
            growTo(Math.addExact(offset, patch.length));
            System.arraycopy(patch, 0, bytes, offset, patch.length);
        }

        /** Appends zero bytes until the string has at least {@code minLength} bytes. */
        public void growTo(int minLength) {
            if (minLength > bytes.length) {
                bytes = Arrays.copyOf(bytes, capacityFor(minLength, bytes.length));
            }
            length = Math.max(length, minLength);
        }

        /** The capacity that an array needs for {@code minLength} bytes. If it must grow, it gets spare room. */
        private static int capacityFor(int minLength, int capacity) {
            if (minLength <= capacity) {
                return capacity;
            }
            long roomy = Math.max(
                    (long) minLength + Math.min(minLength, USUAL_SPARE_BYTES),
                    (long) capacity + capacity / GROWTH_DIVISOR);
            return (int) Math.min(roomy, Math.max(minLength, LONGEST_ARRAY));
        }

        /** Replaces {@code removed} bytes at {@code offset} by the first {@code count} bytes of {@code patch}. */
        public void splice(int offset, int removed, byte[] patch, int count) {
            int from = offset + removed;
            int tail = length - from;
            int newLength = offset + count + tail;
            int oldLength = length;
            growTo(newLength);
            System.arraycopy(bytes, from, bytes, offset + count, tail);
            System.arraycopy(patch, 0, bytes, offset, count);
            if (newLength < oldLength) {
                Arrays.fill(bytes, newLength, oldLength, (byte) 0);
                length = newLength;
            }
        }

        /** Replaces the whole string. Takes ownership of the array. */
        public void become(byte[] given) {
            bytes = given;
            length = given.length;
        }
    }
}
