package dev.rondo.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.encoding.Packable;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.encoding.StringValue.RawString;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A way to keep a small value without objects of its own, in the record of its key. Packing never changes what OBJECT
 * ENCODING returns. The formats exist only in memory. Immutable.
 *
 * <p>The class is final and handles strings itself, so that GET and SET make no virtual call.
 */
public final class Packing {
    /** Maximum length of a packed string. It leaves room in a record for the header and for nearly any key. */
    public static final int MAX_STRING_BYTES = StringValue.MAX_PACKED_BYTES;

    /** Maximum length of a packed collection. Each command copies it, and for larger ones the objects matter little. */
    public static final int MAX_COLLECTION_BYTES = 1024;

    /** Each {@link #id} is below this number. */
    public static final int IDS = 30;

    /** Packings are constants of their types. So this array changes only while those classes are initialized. */
    private static final Packing[] BY_ID = new Packing[IDS];

    /** A string as it is. */
    public static final Packing BYTES = new Packing(StringType.STRING, null, null);

    /** The bytes of a {@link RawString}. */
    public static final Packing RAW = new Packing(StringType.STRING, null, null);

    /** A string that is a {@link Long}, in 8 bytes. */
    public static final Packing INTEGER = new Packing(StringType.STRING, null, null);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** Restores a collection from what {@link Packable#pack} has written; see {@link #read}. */
    @FunctionalInterface
    public interface Unpacker<V> {
        V unpack(byte[] source, int from, int to);
    }

    private final int id;
    private final DataType<?> type;
    private final @Nullable Function<Object, @Nullable Packable> elements; // null for strings
    private final @Nullable Unpacker<?> unpacker; // null for strings

    private Packing(
            DataType<?> type, @Nullable Function<Object, @Nullable Packable> elements, @Nullable Unpacker<?> unpacker) {
        this.type = type;
        this.elements = elements;
        this.unpacker = unpacker;
        synchronized (BY_ID) {
            id = Arrays.asList(BY_ID).indexOf(null);
            if (id < 0) {
                throw new IllegalStateException("a record can't tell more than " + IDS + " packings apart");
            }
            BY_ID[id] = this;
        }
    }

    /** The number by which a record names its packing. */
    public int id() {
        return id;
    }

    public static Packing withId(int id) {
        return BY_ID[id];
    }

    /** Whether a number is the id of a packing that keeps a string as it is. Those are created first. */
    public static boolean isBytes(int id) {
        return id < INTEGER.id;
    }

    /** Whether a number is the id of a packing for collections. */
    public static boolean isCollection(int id) {
        return id > INTEGER.id && id < IDS;
    }

    /**
     * Creates the packing for one encoding of a collection. The result must be kept as a constant.
     *
     * @param elements returns null unless the elements alone are enough to restore the value with its encoding
     */
    @SuppressWarnings("unchecked") // a packing gets only values of its type
    public static <V extends Value> Packing ofCollection(
            DataType<V> type, Function<V, @Nullable Packable> elements, Unpacker<V> unpacker) {
        return new Packing(type, value -> elements.apply((V) value), unpacker);
    }

    public DataType<?> type() {
        return type;
    }

    /** How a string or {@link Value} can be packed; null if it is too large, or if its encoding can't be packed. */
    public static @Nullable Packing of(Object value) {
        if (!(value instanceof Value)) {
            return StringType.STRING.packing(value);
        }
        Packing packing = DataType.of(value).packing(value);
        Packable packable = packing == null ? null : packing.elementsOf(value);
        return packable != null && packable.packedBytes() <= MAX_COLLECTION_BYTES ? packing : null;
    }

    private @Nullable Packable elementsOf(Object value) {
        return requireNonNull(elements).apply(value);
    }

    /** The number of bytes that {@link #write} writes. This must be the packing {@link #of} the value. */
    public int length(Object value) {
        if (this == BYTES || this == RAW) {
            return StringValue.length(value);
        }
        return this == INTEGER ? Long.BYTES : requireNonNull(elementsOf(value)).packedBytes();
    }

    /** Packs a value into {@code target}, from {@code at} on. This must be the packing {@link #of} the value. */
    public void write(Object value, byte[] target, int at) {
        if (value instanceof StringBytes.Slice slice) {
            slice.copyTo(target, at);
        } else if (this == BYTES || this == RAW) {
            byte[] bytes = value instanceof RawString raw ? raw.bytes() : (byte[]) value;
            System.arraycopy(bytes, 0, target, at, bytes.length);
        } else if (this == INTEGER) {
            LONGS.set(target, at, ((Long) value).longValue());
        } else {
            requireNonNull(elementsOf(value)).pack(target, at);
        }
    }

    /** An independent copy of the value that is packed in {@code source[from..to)}. */
    public Object read(byte[] source, int from, int to) {
        if (this == BYTES || this == RAW) {
            byte[] bytes = Arrays.copyOfRange(source, from, to);
            return this == RAW ? new RawString(bytes) : bytes;
        }
        return this == INTEGER
                ? Long.valueOf((long) LONGS.get(source, from))
                : requireNonNull(unpacker).unpack(source, from, to);
    }
}
