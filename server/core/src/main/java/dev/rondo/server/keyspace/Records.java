package dev.rondo.server.keyspace;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.ValueObjects.LongKey;
import dev.rondo.server.slab.Slabs;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a slot, as records in slabs. {@link Slot} does all counting and notifying. Guarded by the slot's lock.
 *
 * <ul>
 *   <li>A record that was removed or has moved is <em>retired</em>: entries can use it until {@link #reclaim}.
 *   <li>Each change first allocates all that it needs. So an {@link OutOfMemoryError} leaves the key as it was.
 * </ul>
 */
final class Records {
    private static final long[] NO_HANDLES = {};
    private static final byte[] NO_KEY = {};

    private final Slabs slabs;
    private final int owner;
    private final HandleTable table;
    private @Nullable ValueObjects objects; // null while there are none
    private int generation; // of the entries that are valid
    private int retiredCount;
    private long firstRetired; // most commands retire at most one record, and need no array
    private long[] moreRetired = NO_HANDLES;

    /** @param slot the index of the slot. Records don't know their database, because SWAPDB changes it */
    Records(Slabs slabs, int slot) {
        this.slabs = slabs;
        this.owner = slot;
        this.table = new HandleTable(slabs);
    }

    HandleTable table() {
        return table;
    }

    int size() {
        return table.size();
    }

    // ---- for entries ----

    Entry view(long handle) {
        return new Entry(this, handle, slabs.array(handle));
    }

    int generation() {
        return generation;
    }

    byte[] slabOf(long handle) {
        return slabs.array(handle);
    }

    Object object(int index) {
        return requireNonNull(objects).get(index);
    }

    // ---- searching: a visitor must not add or remove keys ----

    @Nullable Entry find(byte[] key, int hash) {
        return table.find(key, hash, this);
    }

    long scan(long cursor, Consumer<Entry> visitor) {
        return table.scan(cursor, handle -> visitor.accept(view(handle)));
    }

    void forEach(Consumer<Entry> visitor) {
        table.forEachInPart(0, 1, handle -> visitor.accept(view(handle)));
    }

    void forEachHandleInPart(int part, int parts, LongConsumer visitor) {
        table.forEachInPart(part, parts, visitor);
    }

    void forEachWithHash(int hash, Consumer<Entry> visitor) {
        table.scan(hash, handle -> {
            if (RecordLayout.hash(slabs.array(handle), Slabs.offset(handle)) == hash) {
                visitor.accept(view(handle));
            }
        });
    }

    @Nullable Entry random(RandomGenerator random) {
        return size() == 0 ? null : view(table.random(random));
    }

    // ---- changing ----

    /** Adds a key that is not present. A small string is packed at once, a small collection only by {@link #pack}. */
    Entry add(byte[] key, int hash, Object value) {
        boolean isLong = key.length > RecordLayout.MAX_KEY_BYTES;
        byte[] inRecord = isLong ? NO_KEY : key;
        Packing packing = isLong || value instanceof Value ? null : packingOf(key.length, value);
        Object kept = packing == null ? StringValue.owned(value) : value;
        Object content = isLong ? new LongKey(key.clone(), kept) : kept;
        int valueBytes = prepare(content, packing);
        table.makeRoom(hash);
        long handle = slabs.allocate(RecordLayout.length(inRecord.length, valueBytes), owner);
        Entry entry = viewOrFree(handle);
        byte[] slab = slabs.array(handle);
        int at = Slabs.offset(handle);
        RecordLayout.begin(slab, at, inRecord, hash);
        write(slab, at, content, packing, valueBytes);
        table.add(hash, handle);
        return entry;
    }

    private Entry viewOrFree(long handle) {
        try {
            return view(handle);
        } catch (OutOfMemoryError e) {
            slabs.free(handle);
            throw e;
        }
    }

    /** How a value is packed after a key of this length; null if it stays an object. */
    static @Nullable Packing packingOf(int keyBytes, Object value) {
        Packing packing = Packing.of(value);
        return packing != null && RecordLayout.fits(keyBytes, packing.length(value)) ? packing : null;
    }

    /** Replaces the value. It is packed as in {@link #add}. */
    void setValue(Entry entry, Object value) {
        int shape = entry.shape();
        if (RecordLayout.form(shape) == RecordLayout.LONG_KEY) {
            store(entry, new LongKey(entry.array(), StringValue.owned(value)), null);
        } else {
            Packing packing = value instanceof Value ? null : packingOf(RecordLayout.keyBytes(shape), value);
            store(entry, packing == null ? StringValue.owned(value) : value, packing);
        }
    }

    /** Makes a packed string "raw", and cuts it or fills it with zeros. The new length must fit into a record. */
    void resizeString(Entry entry, int length) {
        assert entry.isPackedString();
        int shape = entry.shape();
        int keptBytes = Math.min(length, RecordLayout.valueBytes(shape));
        resize(entry, shape, length, keptBytes);
        RecordLayout.setShape(entry.slab(), entry.at(), RecordLayout.keyBytes(shape), length, Packing.RAW.id());
        Arrays.fill(entry.slab(), entry.keyEnd() + keptBytes, entry.valueEnd(), (byte) 0);
    }

    /** Makes a packed collection an object. The record keeps its size, since {@link #pack} will probably need it. */
    void unpack(Entry entry) {
        Object value = entry.value();
        prepare(value, null);
        write(entry.slab(), entry.at(), value, null, RecordLayout.valueBytes(entry.shape()));
    }

    /** Packs a collection if possible. Otherwise releases the room that {@link #unpack} has kept. */
    void pack(Entry entry) {
        int shape = entry.shape();
        if (!RecordLayout.isRemoved(shape) && entry.unpacked() instanceof Value value) {
            store(entry, value, packingOf(RecordLayout.keyBytes(shape), value));
        }
    }

    private void store(Entry entry, Object content, @Nullable Packing packing) {
        int shape = entry.shape();
        int valueBytes = prepare(content, packing);
        resize(entry, shape, valueBytes, Integer.BYTES);
        byte[] slab = entry.slab();
        if (RecordLayout.hasObject(shape)) {
            requireNonNull(objects).remove(RecordLayout.objectIndex(slab, entry.at()));
        }
        write(slab, entry.at(), content, packing, valueBytes);
    }

    /** Makes sure that {@link #write} needs no memory, and returns the packed length. */
    private int prepare(Object content, @Nullable Packing packing) {
        if (packing != null) {
            return packing.length(content);
        }
        if (objects == null) {
            objects = new ValueObjects();
        }
        objects.makeRoom();
        return 0;
    }

    private void write(byte[] slab, int at, Object content, @Nullable Packing packing, int valueBytes) {
        int keyBytes = RecordLayout.keyBytes(RecordLayout.shape(slab, at));
        int form;
        if (packing == null) {
            form = content instanceof LongKey ? RecordLayout.LONG_KEY : RecordLayout.OBJECT;
            RecordLayout.setObjectIndex(slab, at, requireNonNull(objects).add(content));
        } else {
            form = packing.id();
            packing.write(content, slab, at + RecordLayout.HEADER_BYTES + keyBytes);
        }
        RecordLayout.setShape(slab, at, keyBytes, valueBytes, form);
    }

    /** Moves a record if a value of this length needs another size class. Keeps the first bytes of the old value. */
    private void resize(Entry entry, int shape, int valueBytes, int keptBytes) {
        if (RecordLayout.isRemoved(shape)) {
            throw new IllegalStateException("a removed entry can't change");
        }
        int oldLength = RecordLayout.lengthOf(shape);
        int length = RecordLayout.length(RecordLayout.keyBytes(shape), valueBytes);
        if (length != oldLength && Slabs.capacityFor(length) != Slabs.capacityFor(oldLength)) {
            move(entry, length, RecordLayout.length(RecordLayout.keyBytes(shape), keptBytes));
        }
    }

    private void move(Entry entry, int length, int copiedBytes) {
        makeRoomToRetire();
        long old = entry.handle();
        long handle = slabs.allocate(length, owner);
        System.arraycopy(entry.slab(), entry.at(), slabs.array(handle), Slabs.offset(handle), copiedBytes);
        table.replace(entry.hash(), old, handle);
        RecordLayout.markMoved(entry.slab(), entry.at(), handle);
        retire(old);
    }

    void remove(Entry entry) {
        makeRoomToRetire();
        table.remove(entry.hash(), entry.handle());
        RecordLayout.markRemoved(entry.slab(), entry.at());
        retire(entry.handle());
    }

    /** Moves a record for compaction, if it is here. The handle may be stale. Invalidates all entries. */
    boolean relocate(int hash, long handle) {
        if (!table.contains(hash, handle)) {
            return false;
        }
        generation++;
        table.replace(hash, handle, slabs.move(handle));
        return true;
    }

    // ---- freeing ----

    private void makeRoomToRetire() {
        if (retiredCount > moreRetired.length) {
            moreRetired = Arrays.copyOf(moreRetired, 2 * retiredCount + 2);
        }
    }

    private void retire(long handle) {
        if (retiredCount == 0) {
            firstRetired = handle;
        } else {
            moreRetired[retiredCount - 1] = handle;
        }
        retiredCount++;
    }

    boolean hasRetired() {
        return retiredCount > 0;
    }

    /** Invalidates all entries, and frees the retired records. */
    void reclaim() {
        generation++;
        if (retiredCount > 0) {
            freeRetired();
        }
        if (objects != null && objects.isEmpty()) {
            objects = null;
        }
    }

    private void freeRetired() {
        while (retiredCount > 0) {
            retiredCount--;
            long handle = retiredCount == 0 ? firstRetired : moreRetired[retiredCount - 1];
            byte[] slab = slabs.array(handle);
            int shape = RecordLayout.shape(slab, Slabs.offset(handle));
            if (RecordLayout.isRemoved(shape) && RecordLayout.hasObject(shape)) {
                requireNonNull(objects).remove(RecordLayout.objectIndex(slab, Slabs.offset(handle)));
            }
            slabs.free(handle);
        }
        moreRetired = NO_HANDLES;
    }

    /** Invalidates all entries for good. The caller must free the records in the table. */
    HandleTable abandon() {
        reclaim();
        objects = null;
        return table;
    }
}
