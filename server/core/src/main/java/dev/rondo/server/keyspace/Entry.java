package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.ValueObjects.LongKey;
import dev.rondo.server.slab.Slabs;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One key of a slot, with its value, expiry and version: a short-lived view of a record in a slab. Guarded by the
 * slot's lock. Changes of anything that the slot counts or watches go through {@link Slot}.
 *
 * <ul>
 *   <li>Each search makes a new entry. All entries of a key agree, and a removed one can still be read.
 *   <li>An entry is valid until its slot is unlocked, emptied or {@linkplain Slot#reclaim reclaimed}. Then all methods
 *       throw {@link IllegalStateException}, because the record may belong to another key.
 *   <li>A small value is in the record; see {@link Packing}. A small collection is an object only from {@link
 *       Slot#changing} until the entry becomes invalid.
 * </ul>
 */
public final class Entry {
    /** The expiry of a key that has none. */
    public static final long NO_EXPIRY = -1;

    private final Records records;
    private final int generation;
    private long handle;
    private byte[] slab;

    Entry(Records records, long handle, byte[] slab) {
        this.records = records;
        this.generation = records.generation();
        this.handle = handle;
        this.slab = slab;
    }

    // ---- record ----

    /** Checks that the entry is valid, follows its record, and returns the shape. Must precede each other access. */
    int shape() {
        if (generation != records.generation()) {
            throw stale();
        }
        int shape = RecordLayout.shape(slab, at());
        return RecordLayout.hasMoved(shape) ? follow() : shape;
    }

    private static IllegalStateException stale() {
        return new IllegalStateException("an entry was used after its slot was unlocked or emptied");
    }

    private int follow() {
        while (RecordLayout.hasMoved(RecordLayout.shape(slab, at()))) {
            handle = RecordLayout.newHandle(slab, at());
            slab = records.slabOf(handle);
        }
        return RecordLayout.shape(slab, at());
    }

    /** The array with the record. Includes the check of {@link #shape}. */
    byte[] slab() {
        shape();
        return slab;
    }

    /** The offset of the record in the last result of {@link #slab}. */
    int at() {
        return Slabs.offset(handle);
    }

    long handle() {
        shape();
        return handle;
    }

    private Object object() {
        return records.object(RecordLayout.objectIndex(slab, at()));
    }

    /** Whether both entries show the same key of the same slot. */
    public boolean isSameAs(@Nullable Entry other) {
        return other != null && handle() == other.handle() && records == other.records;
    }

    // ---- key ----

    /**
     * The array with the key and a packed value. It has other keys too. Nobody may keep it or its offsets beyond the
     * next change of the entry.
     */
    public byte[] array() {
        return hasLongKey() ? ((LongKey) object()).key() : slab;
    }

    boolean hasLongKey() {
        return RecordLayout.form(shape()) == RecordLayout.LONG_KEY;
    }

    /** The offset of the {@link #key} in {@link #array}. */
    public int keyStart() {
        return hasLongKey() ? 0 : at() + RecordLayout.HEADER_BYTES;
    }

    /** The offset in {@link #array} after the key. A packed value begins there. */
    public int keyEnd() {
        int shape = shape();
        return RecordLayout.form(shape) == RecordLayout.LONG_KEY ? array().length : valueStart(shape);
    }

    private int valueStart(int shape) {
        return at() + RecordLayout.HEADER_BYTES + RecordLayout.keyBytes(shape);
    }

    /** A copy of the {@link StoredKey}. Clients, effects and files need the {@link #name} instead. */
    public byte[] key() {
        return Arrays.copyOfRange(array(), keyStart(), keyEnd());
    }

    boolean hasKey(byte[] key) {
        int shape = shape();
        return RecordLayout.form(shape) == RecordLayout.LONG_KEY
                ? Arrays.equals(array(), key)
                : Arrays.equals(slab, at() + RecordLayout.HEADER_BYTES, valueStart(shape), key, 0, key.length);
    }

    /** A copy of the key as clients know it. */
    public byte[] name() {
        return Arrays.copyOfRange(array(), nameStart(), keyEnd());
    }

    /** The offset of the {@link #name} in {@link #array}. */
    public int nameStart() {
        return StoredKey.nameStart(array(), keyStart(), keyEnd());
    }

    /** The database that the {@link StoredKey} names. It is 0 if the slot has only one database. */
    public int prefix() {
        return StoredKey.databaseOf(array(), keyStart(), keyEnd());
    }

    /** The {@link dev.rondo.server.encoding.HashTable#hash} of the key. */
    public int hash() {
        return RecordLayout.hash(slab(), at());
    }

    // ---- value ----

    /**
     * A string in one of the forms of {@link dev.rondo.server.encoding.StringValue}, or a {@link Value}. For a packed
     * value, each call makes an independent copy. A collection is not packed after {@link Slot#changing}.
     */
    public Object value() {
        Packing packing = packing();
        return packing == null ? valueObject() : packing.read(slab, keyEnd(), valueEnd());
    }

    private Object valueObject() {
        Object object = object();
        return object instanceof LongKey both ? both.value() : object;
    }

    public DataType<?> type() {
        Packing packing = packing();
        return packing == null ? DataType.of(valueObject()) : packing.type();
    }

    /** Whether the value is the string from {@link #keyEnd} to {@link #valueEnd}. Reading it there is faster. */
    public boolean isPackedString() {
        return Packing.isBytes(RecordLayout.form(shape()));
    }

    /** The bytes of a string, without a copy. Valid until the entry changes. See {@link StringEditing} for writes. */
    public StringBytes string() {
        return isPackedString() ? StringBytes.of(slab, keyEnd(), valueEnd() - keyEnd()) : StringValue.view(value());
    }

    /** How the value is packed from {@link #keyEnd} on; null if it is not packed. */
    public @Nullable Packing packing() {
        int shape = shape();
        return RecordLayout.hasObject(shape) ? null : Packing.withId(RecordLayout.form(shape));
    }

    /** The offset in {@link #array} after a packed value. */
    public int valueEnd() {
        int shape = shape();
        return RecordLayout.hasObject(shape) ? keyEnd() : valueStart(shape) + RecordLayout.valueBytes(shape);
    }

    /** See {@link Value#earliestExpiryMs}. */
    public long earliestPartExpiryMs() {
        return unpacked() instanceof Value collection ? collection.earliestExpiryMs() : Long.MAX_VALUE;
    }

    /** The value if it is not packed; otherwise null. */
    public @Nullable Object unpacked() {
        return RecordLayout.hasObject(shape()) ? valueObject() : null;
    }

    /** Replaces a packed string by one of the same length. Returns false, and does nothing, for any other value. */
    boolean overwrite(Object value) {
        if (!(value instanceof byte[] || value instanceof StringBytes.Slice)) {
            return false;
        }
        int shape = shape();
        if (RecordLayout.form(shape) != Packing.BYTES.id()
                || RecordLayout.valueBytes(shape) != StringValue.length(value)
                || RecordLayout.isRemoved(shape)) {
            return false;
        }
        Packing.BYTES.write(value, slab, valueStart(shape));
        return true;
    }

    boolean isPackedCollection() {
        return Packing.isCollection(RecordLayout.form(shape()));
    }

    /** Whether the value is a collection that is an object, but could be packed. */
    boolean mayPack() {
        return unpacked() instanceof Value collection && !hasLongKey() && Packing.of(collection) != null;
    }

    // ---- the rest ----

    /** Unix time in milliseconds, or {@link #NO_EXPIRY}. */
    public long expireAtMs() {
        return RecordLayout.expireAtMs(slab(), at());
    }

    void expireAtMs(long atMs) {
        RecordLayout.setExpireAtMs(slab(), at(), atMs);
    }

    public boolean hasExpiry() {
        return expireAtMs() != NO_EXPIRY;
    }

    /** Whether the key has expired at {@code nowMs}. */
    public boolean isExpired(long nowMs) {
        long atMs = expireAtMs();
        return atMs != NO_EXPIRY && nowMs > atMs;
    }

    /** Hybrid-logical-clock timestamp of the last write, set by the primary. */
    public long version() {
        return RecordLayout.version(slab(), at());
    }

    void version(long version) {
        RecordLayout.setVersion(slab(), at(), version);
    }

    /** The epoch of the slot when the key was added, or when views last heard of it; see {@link Slot#attach}. */
    public int viewEpoch() {
        return RecordLayout.viewEpoch(slab(), at());
    }

    void viewEpoch(int epoch) {
        RecordLayout.setViewEpoch(slab(), at(), epoch);
    }

    /** When or how often the key was used; see {@link LruLfuClock} and {@link S3FifoField}. */
    public int lruField() {
        return RecordLayout.lruField(slab(), at());
    }

    public void lruField(int field) {
        if (field != lruField()) { // a write would take the cache line from other threads
            RecordLayout.setLruField(slab, at(), field);
        }
    }
}
