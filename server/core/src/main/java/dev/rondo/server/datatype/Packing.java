package dev.rondo.server.datatype;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.encoding.Packable;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.encoding.StringValue.RawString;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A way to keep a small value without objects of its own, as the last bytes of an array that also has its key. The
 * objects around a small collection would take about as much memory as its elements. Packing never changes what OBJECT
 * ENCODING returns. The formats exist only in memory. Immutable.
 *
 * <p>The class is final and handles strings itself, so that GET and SET make no virtual call.
 */
public final class Packing {
    /**
     * Maximum length of a packed value. Each change copies a packed collection, and for larger values the objects
     * matter little. No element is shorter than two bytes, so one byte can count them.
     */
    public static final int MAX_BYTES = 500;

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
        V unpack(byte[] source, int at);
    }

    private final DataType<?> type;
    private final @Nullable Function<Object, @Nullable Packable> elements; // null for strings
    private final @Nullable Unpacker<?> unpacker; // null for strings

    private Packing(
            DataType<?> type, @Nullable Function<Object, @Nullable Packable> elements, @Nullable Unpacker<?> unpacker) {
        this.type = type;
        this.elements = elements;
        this.unpacker = unpacker;
    }

    /**
     * Creates the packing for one encoding of a collection.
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
        return packable != null && packable.packedBytes() <= MAX_BYTES ? packing : null;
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
        if (this == BYTES || this == RAW) {
            byte[] bytes = value instanceof RawString raw ? raw.bytes() : (byte[]) value;
            System.arraycopy(bytes, 0, target, at, bytes.length);
        } else if (this == INTEGER) {
            LONGS.set(target, at, ((Long) value).longValue());
        } else {
            requireNonNull(elementsOf(value)).pack(target, at);
        }
    }

    /**
     * The value that is packed from {@code at} to the end of the array. A string is a copy. A collection reads from the
     * array until its first change, so the array must stay as it is. No change of the result affects the array.
     */
    public Object read(byte[] source, int at) {
        if (this == BYTES || this == RAW) {
            byte[] bytes = Arrays.copyOfRange(source, at, source.length);
            return this == RAW ? new RawString(bytes) : bytes;
        }
        return this == INTEGER
                ? Long.valueOf((long) LONGS.get(source, at))
                : requireNonNull(unpacker).unpack(source, at);
    }
}
