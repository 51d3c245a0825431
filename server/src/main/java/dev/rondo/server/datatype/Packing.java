package dev.rondo.server.datatype;

import dev.rondo.server.encoding.IntSet;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.zset.PackedMembers;
import dev.rondo.server.types.zset.SortedSetValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The ways to keep a small value without objects of its own, as the last bytes of an array that also has its key. The
 * objects around a small collection would take about as much memory as its elements. Packing never changes what OBJECT
 * ENCODING returns. The formats exist only in memory. Pure functions.
 */
public enum Packing {
    /** A string as it is. */
    BYTES(DataType.STRING),
    /** A string that is a {@link Long}, in 8 bytes. */
    INTEGER(DataType.STRING),
    LIST(DataType.LIST),
    SET(DataType.SET),
    INTSET(DataType.SET),
    ZSET(DataType.ZSET),
    HASH(DataType.HASH);

    /**
     * Maximum length of a packed value. Each change copies a packed collection, and for larger values the objects
     * matter little. No element is shorter than two bytes, so one byte can count them.
     */
    public static final int MAX_BYTES = 500;

    /** Maximum length of a packed collection as a listpack. Scores as text can make it three times as long. */
    public static final int MAX_LISTPACK_BYTES = 4 * MAX_BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** Elements of a collection in one array. */
    public interface Elements {
        /** The number of bytes that {@link #pack} writes. */
        int packedBytes();

        /** Writes one byte that describes the elements, and then the elements. */
        void pack(byte[] target, int at);
    }

    private final DataType type;

    Packing(DataType type) {
        this.type = type;
    }

    public DataType type() {
        return type;
    }

    /**
     * How a string or {@link Value} can be packed; null if it is too large, or has an encoding that can't be packed.
     */
    public static @Nullable Packing of(Object value) {
        if (value instanceof byte[] bytes) {
            return bytes.length <= MAX_BYTES ? BYTES : null;
        } else if (value instanceof Value collection) {
            return ofCollection(collection);
        }
        return value instanceof Long ? INTEGER : null;
    }

    private static @Nullable Packing ofCollection(Value value) {
        Elements elements = value.elements();
        if (elements == null || elements.packedBytes() > MAX_BYTES) {
            return null;
        }
        return switch (value.type()) {
            case LIST -> LIST;
            case SET -> elements instanceof IntSet ? INTSET : SET;
            case ZSET -> ZSET;
            case HASH -> HASH;
            case STRING, STREAM -> null;
        };
    }

    /** The number of bytes that {@link #write} writes. This must be the packing {@link #of} the value. */
    public int length(Object value) {
        if (this == BYTES) {
            return ((byte[]) value).length;
        }
        return this == INTEGER ? Long.BYTES : elementsOf(value).packedBytes();
    }

    /** Packs a value into {@code target}, from {@code at} on. This must be the packing {@link #of} the value. */
    public void write(Object value, byte[] target, int at) {
        if (this == BYTES) {
            byte[] bytes = (byte[]) value;
            System.arraycopy(bytes, 0, target, at, bytes.length);
        } else if (this == INTEGER) {
            LONGS.set(target, at, ((Long) value).longValue());
        } else {
            elementsOf(value).pack(target, at);
        }
    }

    private static Elements elementsOf(Object value) {
        return Objects.requireNonNull(((Value) value).elements());
    }

    /** Whether Redis keeps such a value in a listpack. */
    public boolean hasListpack() {
        return this == LIST || this == SET || this == ZSET || this == HASH;
    }

    /**
     * Writes the collection that is packed from {@code at} to the end of an array as a listpack, and returns the length
     * of that. It creates no objects for the collection. Requires {@link #hasListpack}.
     *
     * @param target an array of {@link #MAX_LISTPACK_BYTES}
     */
    public int writeListpack(byte[] source, int at, byte[] target) {
        int count = source[at] & 0xff;
        int end = Listpack.HEADER_BYTES;
        if (this == ZSET) {
            end = PackedMembers.writeElements(source, at + 1, source.length, target, end);
            count *= 2;
        } else {
            System.arraycopy(source, at + 1, target, end, source.length - at - 1);
            end += source.length - at - 1;
        }
        Listpack.frame(target, 0, end + Listpack.TERMINATOR_BYTES, count);
        return end + Listpack.TERMINATOR_BYTES;
    }

    /**
     * The value that is packed from {@code at} to the end of the array. A string is a copy. A collection reads from the
     * array until its first change, so the array must stay as it is. No change of the result affects the array.
     */
    public Object read(byte[] source, int at) {
        return switch (this) {
            case BYTES -> Arrays.copyOfRange(source, at, source.length);
            case INTEGER -> Long.valueOf((long) LONGS.get(source, at));
            case LIST -> ListValue.of(Listpack.borrowing(source, at));
            case SET -> new SetValue(Listpack.borrowing(source, at));
            case INTSET -> new SetValue(IntSet.borrowing(source, at));
            case ZSET -> new SortedSetValue(PackedMembers.borrowing(source, at));
            case HASH -> new HashValue(Listpack.borrowing(source, at));
        };
    }
}
