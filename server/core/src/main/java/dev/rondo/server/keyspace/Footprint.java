package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.StringValue;
import org.jspecify.annotations.Nullable;

/** Estimates the memory of entries from the layout of their objects. Pure functions. */
public final class Footprint {
    /** The fields of {@link Entry} besides those of a table node: a reference, an int and two longs. */
    private static final long ENTRY_BYTES = ObjectSize.ofNode(ObjectSize.REFERENCE + 4 + 2 * 8);

    private static final long LONG_BYTES = ObjectSize.of(4 + 8);

    private Footprint() {}

    /** Bytes of an entry with its key, its value and its share of the table. Requires the slot's lock. */
    public static long of(Entry entry) {
        return ofEntry(entry) + ofValue(entry.unpacked());
    }

    /** Bytes of the entry that this key and value would get. A few too many if they will share one array. */
    public static long of(byte[] key, Object value) {
        return ENTRY_BYTES + ObjectSize.ofArray(Entry.KEY_START + key.length) + ofValue(value);
    }

    /** Bytes of an entry with its array, but without a value that has objects of its own. */
    private static long ofEntry(Entry entry) {
        return ENTRY_BYTES + ObjectSize.ofArray(entry.array().length);
    }

    /** Bytes of an entry as last recorded in the account of its slot. */
    static long accounted(Entry entry) {
        Object value = entry.unpacked();
        if (value instanceof Value collection) {
            return ofEntry(entry) + collection.accountedBytes();
        }
        return ofEntry(entry) + (value instanceof ChunkedString string ? string.accountedBytes() : ofValue(value));
    }

    /** Measures an entry for the account of its slot. Takes only a few steps, whatever the size of the value. */
    static long account(Entry entry) {
        Object value = entry.unpacked();
        if (value instanceof Value collection) {
            return ofEntry(entry) + collection.account();
        }
        return ofEntry(entry) + (value instanceof ChunkedString string ? string.account() : ofValue(value));
    }

    /** Bytes of {@code count} entries without their keys and values. */
    public static long ofEntries(long count) {
        return count * ENTRY_BYTES;
    }

    private static long ofValue(@Nullable Object value) {
        if (value == null) {
            return 0;
        }
        if (value instanceof Value collection) {
            return collection.footprintBytes();
        }
        if (value instanceof Long) {
            return LONG_BYTES;
        }
        return StringValue.storedBytes(StringValue.length(value));
    }
}
