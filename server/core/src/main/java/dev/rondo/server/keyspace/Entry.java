package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One key of a slot: its value, expiry and version. Guarded by the slot's lock, even for {@link #key}. Changes of
 * anything that the slot counts or watches go through {@link Slot}.
 *
 * <p>One array has the length of the key in one byte, the key, and the value if that is small; see {@link Packing}. So
 * most keys are two objects. A small collection has objects of its own only from {@link Slot#changing} until the slot
 * is unlocked.
 */
public final class Entry extends HashTable.Node<Entry> {
    /** The expiry of a key that has none. */
    public static final long NO_EXPIRY = -1;

    /** The length byte of a key that is at least this long. Such a key is the whole rest of the array. */
    private static final int LONG_KEY = 255;

    /** The offset of the key in {@link #array}. */
    public static final int KEY_START = 1;

    private static final int CACHE_LINE_BYTES = 64;
    /** The index in an array that is one cache line after the array's header of 16 bytes. */
    private static final int SECOND_LINE = CACHE_LINE_BYTES - 16;

    private static final int THIRD_LINE = SECOND_LINE + CACHE_LINE_BYTES;
    private static final int FOURTH_LINE = THIRD_LINE + CACHE_LINE_BYTES;

    private Object value; // the Packing of a value in the array, or the value itself
    long expireAtMs = NO_EXPIRY;
    long version;
    int useMark;
    int viewEpoch;

    Entry(byte[] key, int hash, Object value) {
        super(key, hash);
        Packing packing = key.length < LONG_KEY && !(value instanceof Value) ? Packing.of(value) : null;
        bytes = new byte[KEY_START + key.length + (packing == null ? 0 : packing.length(value))];
        bytes[0] = (byte) Math.min(key.length, LONG_KEY);
        System.arraycopy(key, 0, bytes, KEY_START, key.length);
        if (packing != null) {
            packing.write(value, bytes, KEY_START + key.length);
        }
        this.value = packing == null ? value : packing;
    }

    // ---- key ----

    /** A copy of the {@link StoredKey}. Clients, effects and files need the {@link #name} instead. */
    @Override
    public byte[] key() {
        return Arrays.copyOfRange(bytes, KEY_START, keyEnd());
    }

    @Override
    protected boolean hasKey(byte[] key) {
        return Arrays.equals(bytes, KEY_START, keyEnd(), key, 0, key.length);
    }

    /** A copy of the key as clients know it. */
    public byte[] name() {
        return Arrays.copyOfRange(bytes, nameStart(), keyEnd());
    }

    /** The offset of the {@link #name} in {@link #array}. */
    public int nameStart() {
        return StoredKey.nameStart(bytes, KEY_START, keyEnd());
    }

    /** The database that the {@link StoredKey} names. It is 0 if the slot has only one database. */
    public int prefix() {
        return StoredKey.databaseOf(bytes, KEY_START, keyEnd());
    }

    private boolean hasLongKey() {
        return (bytes[0] & 0xff) == LONG_KEY;
    }

    /** The offset in {@link #array} after the key. A packed value begins there. */
    public int keyEnd() {
        return hasLongKey() ? bytes.length : KEY_START + (bytes[0] & 0xff);
    }

    // ---- value ----

    /**
     * A string in one of the forms of {@link dev.rondo.server.encoding.StringValue}, or a {@link Value}. It may be a
     * copy, unless {@link Slot#changing} was called before.
     */
    public Object value() {
        return value instanceof Packing packing ? packing.read(bytes, keyEnd()) : value;
    }

    public DataType<?> type() {
        return value instanceof Packing packing ? packing.type() : DataType.of(value);
    }

    /**
     * Whether the value is the string from {@link #keyEnd} to the end of {@link #array}. Reading it there is faster.
     */
    public boolean isPackedString() {
        return value == Packing.BYTES || value == Packing.RAW;
    }

    /** The bytes of a string, without a copy. Valid until the entry changes. See {@link StringEditing} for writes. */
    public StringBytes string() {
        return isPackedString() ? StringBytes.of(bytes, keyEnd(), bytes.length - keyEnd()) : StringValue.view(value());
    }

    /** How the value is packed from {@link #keyEnd} on; null if it is not packed. */
    public @Nullable Packing packing() {
        return value instanceof Packing packing ? packing : null;
    }

    /** The array with the key. It must not be changed, and is valid until the entry changes. */
    public byte[] array() {
        return bytes;
    }

    /** See {@link Value#earliestExpiryMs}. */
    public long earliestPartExpiryMs() {
        return value instanceof Value collection ? collection.earliestExpiryMs() : Long.MAX_VALUE;
    }

    /** The value if it is not packed; otherwise null. */
    public @Nullable Object unpacked() {
        return value instanceof Packing ? null : value;
    }

    /** Replaces the value. A small string is packed at once, a small collection only by {@link #pack}. */
    void value(Object newValue) {
        Packing packing = newValue instanceof Value || hasLongKey() ? null : Packing.of(newValue);
        store(newValue, packing);
    }

    private void store(Object newValue, @Nullable Packing packing) {
        int start = keyEnd();
        int end = start + (packing == null ? 0 : packing.length(newValue));
        // Only a string may be overwritten: a collection that was read may still use the array.
        boolean mayStay = end == start || value == Packing.BYTES || value == Packing.INTEGER;
        if (end != bytes.length || !mayStay) {
            byte[] other = new byte[end];
            System.arraycopy(bytes, 0, other, 0, start);
            bytes = other;
        }
        if (packing != null) {
            packing.write(newValue, bytes, start);
        }
        value = packing == null ? newValue : packing;
    }

    /** Whether the value is a packed collection. */
    boolean isPackedCollection() {
        return value instanceof Packing packing && packing.type() != StringType.STRING;
    }

    /** Gives a packed collection objects of its own, so that it can change. {@link #pack} must follow. */
    void unpack() {
        value = value();
    }

    /** Whether the value has objects of its own, but could be packed. */
    boolean mayPack() {
        return value instanceof Value && !hasLongKey() && Packing.of(value) != null;
    }

    /** Packs the value if possible. Otherwise releases what {@link #unpack} has left in the array. */
    void pack() {
        if (value instanceof Value && !hasLongKey()) {
            store(value, Packing.of(value));
        }
    }

    /** Reads the first and the last field of this object, for {@link Prefetcher}. Requires no lock. */
    int load() {
        return hash() + useMark;
    }

    /** The same for the key and the start of the value. */
    int loadParts() {
        return load(bytes) + (value instanceof byte[] string ? load(string) : 0);
    }

    /**
     * Reads the first four cache lines and the last one. The processor detects a longer read itself. Reading the
     * length loads the first line. The next indexes are constants, so those reads need not wait for the length.
     */
    private static int load(byte @Nullable [] array) {
        if (array == null || array.length == 0) { // without the lock, a new entry can look unfinished
            return 0;
        }
        int sum = array[array.length - 1];
        sum += array.length > SECOND_LINE ? array[SECOND_LINE] : 0;
        sum += array.length > THIRD_LINE ? array[THIRD_LINE] : 0;
        return sum + (array.length > FOURTH_LINE ? array[FOURTH_LINE] : 0);
    }

    // ---- the rest ----

    /** Unix time in milliseconds, or {@link #NO_EXPIRY}. */
    public long expireAtMs() {
        return expireAtMs;
    }

    public boolean hasExpiry() {
        return expireAtMs != NO_EXPIRY;
    }

    /** Whether the key has expired at {@code nowMs}. */
    public boolean isExpired(long nowMs) {
        return expireAtMs != NO_EXPIRY && nowMs > expireAtMs;
    }

    /** Hybrid-logical-clock timestamp of the last write, set by the primary. */
    public long version() {
        return version;
    }

    /** The epoch of the slot when the key was added, or when views last heard of it; see {@link Slot#attach}. */
    public int viewEpoch() {
        return viewEpoch;
    }

    /** When or how often the key was used; see {@link LruLfuClock}. */
    public int useMark() {
        return useMark;
    }

    public void useMark(int mark) {
        useMark = mark;
    }
}
