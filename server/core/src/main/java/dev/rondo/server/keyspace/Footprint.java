package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.slab.Slabs;
import org.jspecify.annotations.Nullable;

/** The memory of entries: their records, and the objects of values that are not packed. Pure functions. */
public final class Footprint {
    /** A place in {@link ValueObjects}. */
    private static final long OBJECT_PLACE_BYTES = ObjectSize.REFERENCE + Integer.BYTES;

    private static final long LONG_KEY_BYTES = ObjectSize.of(2 * ObjectSize.REFERENCE);
    private static final long LONG_BYTES = ObjectSize.of(4 + 8);

    private Footprint() {}

    /** Bytes of an entry with its key, its value and its share of the table. Requires the slot's lock. */
    public static long of(Entry entry) {
        return ofEntry(entry) + ofValue(entry.unpacked());
    }

    /** Bytes of the entry that this key and value would get. */
    public static long of(byte[] key, Object value) {
        Packing packing = Records.packingOf(key.length, value);
        if (packing != null) {
            return ofRecord(RecordLayout.length(key.length, packing.length(value)));
        }
        long keyBytes =
                key.length > RecordLayout.MAX_KEY_BYTES ? ofLongKey(key) : ofRecord(RecordLayout.length(key.length, 0));
        return keyBytes + OBJECT_PLACE_BYTES + ofValue(value);
    }

    /** Bytes of an entry without a value that has objects of its own. */
    private static long ofEntry(Entry entry) {
        int shape = entry.shape();
        if (!RecordLayout.hasObject(shape)) {
            return ofRecord(RecordLayout.lengthOf(shape));
        }
        return OBJECT_PLACE_BYTES
                + (entry.hasLongKey() ? ofLongKey(entry.array()) : ofRecord(RecordLayout.lengthOf(shape)));
    }

    private static long ofRecord(int length) {
        return (long) Slabs.footprint(length) + HandleTable.BYTES_PER_KEY;
    }

    private static long ofLongKey(byte[] key) {
        return ofRecord(RecordLayout.length(0, 0)) + LONG_KEY_BYTES + ObjectSize.ofArray(key.length);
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
        return count * ofRecord(RecordLayout.HEADER_BYTES);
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
