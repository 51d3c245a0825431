package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.ClearedEntries;
import dev.rondo.server.keyspace.CopyOnWriteView;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.rdb.Dialect;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one database has in one slot at the start of a snapshot. A key that changes is copied before the
 * change. All other keys are read from the slot when the snapshot gets there.
 *
 * <p>The methods of {@link CopyOnWriteView} are called under the slot's lock, by any thread. {@link #write} is called
 * once, by the thread that writes the snapshot. All fields except {@code home} are guarded by the slot's lock, until
 * the slot no longer shows this snapshot.
 */
final class SlotSnapshot implements CopyOnWriteView {
    /** Moves encoded keys to the file, without any lock. */
    interface Output {
        void pass() throws IOException;
    }

    /** Bytes that are encoded under one hold of the lock. A single value can be larger. */
    static final int PART_BYTES = 1 << 14;

    /** Memory that the entries of a small slot take, which is more than their encoded bytes. */
    private static final int SMALL_SLOT_BYTES = 2 * PART_BYTES;

    /** Steps under one hold of the lock. Keys that are copied already add no bytes, but they take time. */
    private static final int PART_STEPS = 1024;

    /** A longer string is compressed without the lock, since 100 MB take about a second. */
    private static final int MAX_LOCKED_STRING_BYTES = 1 << 16;

    private final Dialect dialect;
    private final int prefix;
    private final int keys;
    private final int epoch;
    private final SnapshotBudget.Account account;
    private final Consumer<EncodedKeys.Copy> copies;
    private volatile Slot home;
    private @Nullable Map<Key, CountedCopy> shared; // the copies of large values that their keys still have
    private long clearedBytes;
    private long cursor; // of the scan that writes a large slot
    private ClearedEntries.@Nullable Pin cleared; // the last entries of a slot that was emptied; null if it was not
    private boolean hasDeferred; // whether the present part has passed a value to the copies
    private boolean isDetached; // the slot does not show this snapshot any more

    /**
     * Keeps the present state of a locked slot.
     *
     * @param prefix the {@link Entry#prefix} of the keys
     * @param copies receives keys before they change. Called under the slot's lock, so it must not block
     */
    SlotSnapshot(
            Slot home, int prefix, Dialect dialect, Consumer<EncodedKeys.Copy> copies, SnapshotBudget.Account account) {
        this.dialect = dialect;
        this.account = account;
        this.copies = copies;
        this.prefix = prefix;
        this.keys = keysIn(home);
        this.home = home;
        this.epoch = home.attach(this);
    }

    private int keysIn(Slot slot) {
        return slot.keyCounts().of(prefix).keys(slot.index());
    }

    /** The number of keys at the start. */
    int keys() {
        return keys;
    }

    // ---- for those who change the slot ----

    @Override
    public void movedTo(Slot newHome) {
        home = newHome;
    }

    @Override
    public void changing(Entry entry) {
        try {
            if (!has(entry)) {
                Object value = entry.unpacked();
                boolean isShared = value instanceof ChunkedString string ? string.isLarge() : isLarge(value);
                CountedCopy copy = new CountedCopy(
                        EncodedKeys.Copy.of(home, entry, dialect), isShared ? Footprint.of(entry) : 0, account);
                copies.accept(copy);
                if (isShared) {
                    shared = shared == null ? new HashMap<>() : shared;
                    shared.put(new Key(entry.key()), copy);
                }
            }
        } catch (OutOfMemoryError e) { // the snapshot fails, and not the client's command
            account.giveUp();
        }
    }

    private static boolean isLarge(@Nullable Object value) {
        return value instanceof Value collection
                ? EncodedKeys.isLarge(collection)
                : value != null && StringValue.length(value) > MAX_LOCKED_STRING_BYTES;
    }

    @Override
    public void dropped(Entry entry) {
        try {
            CountedCopy copy = shared == null ? null : shared.remove(new Key(entry.key()));
            if (copy != null) {
                copy.dropped();
            }
        } catch (OutOfMemoryError e) {
            account.giveUp();
        }
    }

    @Override
    public void clearing(ClearedEntries all, long bytes) {
        try {
            cleared = all.pin();
        } catch (OutOfMemoryError e) {
            account.giveUp();
        }
        clearedBytes = all.size() == 0 ? 0 : Math.round((double) bytes * keysIn(home) / all.size()); // its share
        account.removed(clearedBytes);
        detach();
    }

    @Override
    public boolean has(Entry entry) {
        return entry.viewEpoch() >= epoch || entry.prefix() != prefix || isWritten(entry.hash()) || account.isGivenUp();
    }

    /** Whether the scan has passed the keys with this hash. */
    private boolean isWritten(int hash) {
        return HashTable.hasPassed(cursor, hash);
    }

    private void detach() {
        isDetached = true;
        home.detach(this);
    }

    // ---- for the snapshot ----

    /**
     * Encodes all keys that are not copied, except for large values, which join the copies. Locks the slot only for
     * short times.
     *
     * @param output called after each part of a large slot
     * @throws SnapshotMemoryException if the snapshot was given up
     */
    void write(EncodedKeys to, Output output) throws IOException {
        if (!encodeSmall(to)) {
            while (encodePart(to)) {
                output.pass();
            }
            drop();
        }
        if (account.isGivenUp()) {
            throw new SnapshotMemoryException();
        }
    }

    /** Encodes the whole slot if it is small. Returns false if it is not. */
    private boolean encodeSmall(EncodedKeys to) {
        Slot slot = lock();
        try {
            if (isDetached || slot.bytes() > SMALL_SLOT_BYTES) {
                return false;
            }
            slot.forEach(entry -> encode(entry, to));
            account.advanced(slot.bytes());
            detach();
            return true;
        } finally {
            slot.unlock();
        }
    }

    /** Encodes the next keys. Returns whether there may be more. */
    private boolean encodePart(EncodedKeys to) {
        int end = to.size() + PART_BYTES;
        Consumer<Entry> encoder = entry -> encode(entry, to);
        Slot slot = lock();
        try {
            boolean hasMore = !account.isGivenUp();
            hasDeferred = false;
            for (int i = 0; i < PART_STEPS && hasMore && to.size() < end && !hasDeferred; i++) {
                hasMore = scanNext(slot, encoder);
            }
            account.advanced(PART_BYTES);
            return hasMore;
        } finally {
            slot.unlock();
        }
    }

    /** Visits the next bucket of the slot, or of its cleared entries. Returns whether there are more. */
    private boolean scanNext(Slot slot, Consumer<Entry> visitor) {
        cursor = cleared == null ? slot.scan(cursor, visitor) : cleared.scan(cursor, visitor);
        if (cursor == 0 && !isDetached) {
            detach();
        }
        return cursor != 0;
    }

    private void encode(Entry entry, EncodedKeys to) {
        if (has(entry)) { // this includes written keys, which a scan meets again after the table has shrunk
            return;
        }
        if (entry.isPackedString()) {
            to.addPackedString(entry);
            return;
        }
        Object value = entry.value();
        if (isLarge(value)) {
            copies.accept(EncodedKeys.Copy.of(home, entry, dialect));
            hasDeferred = true; // ends the part, so that the output writes this value before the next one
        } else {
            to.add(entry, value);
        }
    }

    /** Frees what is kept of this slot. Any thread may call it after the snapshot was given up. */
    void drop() {
        Slot slot = lock();
        try {
            if (cleared != null) {
                cleared.close();
                cleared = null;
            }
            account.removed(-clearedBytes);
            clearedBytes = 0;
            if (!isDetached) {
                detach();
            }
        } finally {
            slot.unlock();
        }
    }

    private Slot lock() {
        return CopyOnWriteView.lock(() -> home);
    }
}
