package dev.rondo.server.replication.protocol;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.replication.large.ArrivingValue;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import org.jspecify.annotations.Nullable;

/**
 * The state of one key, as it is sent to other nodes. It has one of three forms:
 *
 * <ul>
 *   <li>the version, expiry and value of a key that exists
 *   <li>the version of the write that deleted the key; for a {@link StoredKey#wildcard}, that of a FLUSHDB
 *   <li>a flush: all keys are gone that were written before a version
 * </ul>
 *
 * @param expireAtMs Unix time in milliseconds, or {@link Entry#NO_EXPIRY}
 * @param value null if the key does not exist
 * @param isFlush whether this is a flush, which has no key
 */
public record KeyState(
        byte[] key, long version, long expireAtMs, @Nullable Object value, boolean isFlush) {
    /** The first byte of a state is the index of its form, so the order must stay. */
    private enum Form {
        ABSENT,
        PRESENT,
        FLUSHED
    }

    private static final Form[] FORMS = Form.values();
    private static final byte[] EVERY_KEY = {};

    public static void write(RecordWriter record, Entry entry) {
        byte[] array = entry.array();
        int keyEnd = entry.keyEnd();
        record.put(Form.PRESENT).bytes(array, entry.keyStart(), keyEnd - entry.keyStart());
        record.number(entry.version()).number(entry.expireAtMs() + 1);
        if (entry.isPackedString()) {
            record.string(array, keyEnd, entry.valueEnd() - keyEnd);
        } else {
            record.value(entry.value());
        }
    }

    public static void writeAbsent(RecordWriter record, byte[] key, long version) {
        record.put(Form.ABSENT).bytes(key).number(version);
    }

    public static void writeFlush(RecordWriter record, long version) {
        record.put(Form.FLUSHED).number(version);
    }

    public static KeyState read(RecordReader record, DataTypes types) {
        return switch (record.oneOf(FORMS, "form of a key's state")) {
            case ABSENT -> new KeyState(record.bytes(), record.number(), Entry.NO_EXPIRY, null, false);
            case PRESENT ->
                new KeyState(record.bytes(), record.number(), record.number() - 1, record.value(types), false);
            case FLUSHED -> new KeyState(EVERY_KEY, record.number(), Entry.NO_EXPIRY, null, true);
        };
    }

    public static KeyState of(ArrivingValue.Whole whole) {
        return new KeyState(whole.key(), whole.version(), whole.expireAtMs(), whole.value(), false);
    }

    /**
     * Whether this state is newer than what the (locked) slot knows of the key. A transaction may delete and write a
     * key with the same version. Then the value wins.
     */
    public boolean isNewerThan(Slot slot) {
        if (isFlush) {
            return slot.deletions().flushedAt() < version;
        }
        Entry present = slot.find(key);
        if (present == null) {
            return value == null
                    ? version > slot.deletions().deletedAt(key)
                    : version >= slot.deletions().deletedAt(key);
        }
        return version > present.version();
    }

    /** About how many bytes of memory this state would add to the (locked) slot. Negative if it frees some. */
    public long addedBytes(Slot slot) {
        Entry present = isFlush ? null : slot.find(key);
        return (value == null ? 0 : Footprint.of(key, value)) - (present == null ? 0 : Footprint.of(present));
    }

    /** The state of the key after its eviction, which keeps the version. */
    public KeyState evicted() {
        return new KeyState(key, version, Entry.NO_EXPIRY, null, false);
    }

    /** Writes the state of a key in a locked slot. The key may be absent, and may never have existed. */
    public static void writeAsIn(Slot slot, byte[] key, RecordWriter record) {
        Entry present = slot.find(key);
        if (present == null) {
            writeAbsent(record, key, slot.deletions().deletedAt(key));
        } else {
            write(record, present);
        }
    }

    /**
     * Applies this state as a part of a full sync. A deletion is only remembered and removes nothing: the key may have
     * been written again since, and its old value is already gone.
     */
    public void copyTo(Slot slot) {
        if (value == null && !isFlush && !StoredKey.isWildcard(key)) {
            slot.deletions().addTombstone(key, version);
        } else {
            applyTo(slot);
        }
    }

    /** Makes this the state of the key in a locked slot. */
    public void applyTo(Slot slot) {
        if (isFlush) {
            SelectiveRemoval.flushUpTo(slot, version);
            return;
        }
        if (StoredKey.isWildcard(key)) {
            SelectiveRemoval.flushUpTo(slot, StoredKey.databaseOf(key), version);
            return;
        }
        slot.setState(key, value, expireAtMs, version);
    }
}
