package dev.rondo.server.keyspace;

import dev.rondo.runtime.Copies;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.slab.Slabs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One of the 16384 slots: the unit of ownership, atomicity, order and replication.
 *
 * <ul>
 *   <li>Methods require the slot's lock, except {@link #lock}, {@link #index}, {@link #role}, {@link #isServed},
 *       {@link #slotReservation}, {@link #size}, {@link #expiring} and those that say so.
 *   <li>The lock is held for microseconds, and never during I/O.
 *   <li>A thread that locks several slots takes them in ascending order of database and index.
 *   <li>Keys are {@linkplain StoredKey stored keys}. In a sharded cluster, the slot has those of all databases.
 * </ul>
 *
 * <p>The slot has the lock, the ownership and the entries. Its lock also guards its {@link #position}, {@link
 * #listeners} and {@link #deletions}.
 */
public final class Slot extends ReservableLock {
    /** The role of this node for the slot. */
    public enum Role {
        /** The node has no usable replica. Requests are sent elsewhere. */
        ABSENT,
        /** The node has the data and serves it. */
        PRIMARY,
        /** The node has a replica that follows the primary. The replica is complete if {@link Slot#isInSync}. */
        REPLICA,
        /** The node is handing the slot over. Requests wait for the outcome. */
        PARKED
    }

    private static final Entry[] NO_ENTRIES = {};

    private final int database;
    private final int index;
    private Records entries;
    private @Nullable UnpackedEntries unpacked; // to be packed when the slot is unlocked; null if there are none
    private final ExpirySearch expiry;
    private volatile Role role = Role.ABSENT;
    private boolean inSync;
    private boolean whole;
    private long unpublishedSizes; // see KeyCounts.publishKeys
    private @Nullable Waitlist parked;
    private final SlotPosition position;
    private final SlotListeners listeners;
    private final SlotDeletions deletions;
    private AttachedViews views = AttachedViews.NONE;
    private int viewEpoch;
    private final NodeMemory memory;
    private final Allocator allocator;
    private final SlotIndexes contents;
    private long bytes; // of the entries
    private long changedBytes; // added and removed since the slot was locked
    private long expiringBytes; // of the entries with an expiry
    private Map<String, byte[]> metadata = Map.of(); // the map never changes

    public Slot(int database, int index, TrackingTable tracking, NodeMemory memory, SlotIndexes contents) {
        this.contents = contents;
        this.database = database;
        this.index = index;
        this.memory = memory;
        this.allocator = memory.allocator();
        // Objects lie in the order of their creation. Those that each request uses share cache lines with the lock.
        this.entries = new Records(allocator.slabs(), index);
        this.position = new SlotPosition(this);
        this.listeners = new SlotListeners(this, tracking, contents.tracked);
        this.expiry = new ExpirySearch();
        this.deletions = new SlotDeletions(this, contents.deletions);
    }

    /** The database of the slot; 0 if all databases share it. */
    public int database() {
        return database;
    }

    public int index() {
        return index;
    }

    public SlotPosition position() {
        return position;
    }

    public SlotListeners listeners() {
        return listeners;
    }

    public SlotDeletions deletions() {
        return deletions;
    }

    /** Maps of slots have the same order in each run, so that a simulation can be repeated. */
    @Override
    @SuppressWarnings("EqualsHashCode") // each object equals only itself
    public int hashCode() {
        return database * KeySlot.SLOTS + index;
    }

    // ---- lock ----

    /** If keys with waiting clients were changed and their queues were not served, notifies one of these clients. */
    @Override
    long unlocking(boolean isOutermost) {
        assert contents.cover(this) : "slot " + index + " has something that regular tasks would not find";
        if (unpublishedSizes != 0 && isOutermost && !isOccupied()) {
            publishSize();
        }
        listeners.announceTouchedQueues();
        if (!isOutermost) {
            return 0;
        }
        reclaim();
        long changed = changedBytes;
        changedBytes = 0;
        return changed;
    }

    @Override
    void unlocked(long changed) {
        allocator.slabs().keepPace(changed);
    }

    @Override
    void occupied() {
        contents.occupied.add(index);
    }

    // ---- ownership ----

    public Role role() {
        return role;
    }

    public boolean isPrimary() {
        return role == Role.PRIMARY;
    }

    /**
     * Whether the replica is complete: true for a primary, and for a replica that has applied everything it was sent.
     */
    public boolean isInSync() {
        return inSync;
    }

    /**
     * Whether the entries are a state that the slot once had. This is true if the replica was complete at some moment
     * and nothing of it was discarded since.
     */
    public boolean wasComplete() {
        return whole;
    }

    /** Marks the entries as a state that the slot once had. */
    public void markConsistent() {
        assert isLockedByMe();
        whole = true;
    }

    /** Marks the entries as a state that the slot never had. They are then only useful for a comparison. */
    public void markInconsistent() {
        assert isLockedByMe();
        whole = false;
    }

    /**
     * Sets the role of this node for the slot. Parked requests continue, unless the new role is {@link Role#PARKED}.
     *
     * @param complete whether the entries are a complete replica
     */
    public void become(Role newRole, boolean complete) {
        assert isLockedByMe();
        boolean stays = newRole == Role.PRIMARY
                || newRole == Role.PARKED
                || newRole == Role.REPLICA && complete && role == Role.REPLICA;
        if (!stays && mayHaveReaders()) {
            listeners.untrack();
        }
        if (!isOccupied()) {
            publishSize();
        }
        boolean wasServed = isServed();
        if (newRole == Role.PRIMARY || newRole == Role.PARKED) {
            contents.served.add(index()); // before the role, so that the set never lacks a served slot
        } else if (wasServed) {
            contents.beforeLeaving.accept(index());
        }
        role = newRole;
        if (!isServed()) {
            contents.served.remove(index());
        }
        if (isServed() != wasServed) {
            listeners.tellWatchers(key -> true); // only the primary sees every change in time
            memory.usage().roleChanged(!wasServed, bytes);
            memory.usage().resizedExpiring(wasServed ? -expiringBytes : expiringBytes);
        }
        inSync = complete;
        whole = complete || whole && newRole != Role.ABSENT;
        contents.keyCounts.noteRole(this);
        listeners.announceRole();
        releaseParked();
    }

    /** Whether clients may have read keys of this slot. Otherwise, no client has to be notified. */
    private boolean mayHaveReaders() {
        return role == Role.PRIMARY || role == Role.PARKED || role == Role.REPLICA && inSync;
    }

    /** Whether the keys count as this node's own, not as a replica. They do until a handover is complete. */
    @Override
    public boolean isServed() {
        Role present = role;
        return present == Role.PRIMARY || present == Role.PARKED;
    }

    /**
     * Calls {@code retry} when the role is settled; see {@link #releaseParked}. {@code retry} must only schedule work.
     */
    public void park(Runnable retry) {
        assert isLockedByMe();
        if (parked == null) {
            parked = new Waitlist();
        }
        parked.add(retry);
    }

    /** Removes a request that was {@linkplain #park parked}. Must be called without the lock. */
    public void unpark(Runnable retry) {
        lock();
        try {
            if (parked != null) {
                parked.remove(retry);
            }
        } finally {
            unlock();
        }
    }

    /** Lets parked requests continue, unless the role is {@link Role#PARKED}. */
    public void releaseParked() {
        assert isLockedByMe();
        if (role != Role.PARKED && parked != null) {
            Waitlist waiting = parked;
            parked = null;
            waiting.release();
        }
    }

    // ---- metadata ----

    /** Replicated state besides the keys, by name. Clients do not see it. The map never changes. */
    public Map<String, byte[]> metadata() {
        return metadata;
    }

    /** Sets an item, or removes it if the content is null. Belongs to a change of the slot, like a write of a key. */
    public void setMetadata(String name, byte @Nullable [] content) {
        assert isLockedByMe();
        Map<String, byte[]> next = new HashMap<>(metadata);
        next.compute(name, (same, old) -> content);
        metadata = Copies.mapOf(next);
    }

    /** Drops the metadata, and restarts from the position of a full sync or a file, or from 0. */
    public void reset(long sequence, long version) {
        assert isLockedByMe();
        position.reset(sequence, version);
        metadata = Map.of();
    }

    // ---- entries ----

    /**
     * The number of keys, including expired keys that were not removed yet. Without the lock, the result may be
     * outdated.
     */
    public int size() {
        return entries.size();
    }

    /**
     * Whether the slot has keys, or had some before the request that is changing it now. So a transaction that deletes
     * the only key and writes it again does not hide the slot. Requires no lock.
     */
    public boolean mayHaveKeys() {
        return entries.size() > 0 || contents.keyCounts.hasPublishedKeys(index);
    }

    /** The counts of all slots of the keyspace. Requires no lock. */
    public KeyCounts keyCounts() {
        return contents.keyCounts;
    }

    private void countKeys(KeyCounts.OfDatabase counts, int more) {
        contents.keyCounts.addKeys(counts, index, more);
        unpublishedSizes |= 1L << counts.prefix();
    }

    private void recount() {
        contents.keyCounts.recount(this);
        unpublishedSizes = -1L;
    }

    /**
     * Shows the number of keys to commands on all keys, which take no lock. This happens by itself when a request frees
     * the slot. Only a request that is answered sooner must call it.
     */
    @Override
    public void publishSize() {
        assert isLockedByMe();
        if (unpublishedSizes != 0) {
            contents.keyCounts.publishKeys(index, unpublishedSizes);
            unpublishedSizes = 0;
        }
    }

    /** The number of keys that have an expiry. */
    public int expiring() {
        return expiry.expiring();
    }

    /** Whether a part of a value, such as a hash field, may have an expiry. */
    public boolean mayHaveExpiringParts() {
        return expiry.mayHaveExpiringParts();
    }

    /** The entry of {@code key}, expired or not. */
    public @Nullable Entry find(byte[] key) {
        return entries.size() == 0 ? null : entries.find(key, HashTable.hash(key));
    }

    /** As {@link #find(byte[])}, if the {@link HashTable#hash} of the key is known. */
    public @Nullable Entry find(byte[] key, int hash) {
        return entries.find(key, hash);
    }

    /**
     * The records of the entries. They are others after a {@link #swap} or a {@link #flush}. Without the lock, the
     * result may be outdated, and the caller may only prefetch from it.
     */
    Records records() {
        return entries;
    }

    /** The search for expired entries. Requires no lock, but most methods of {@link ExpirySearch} do. */
    ExpirySearch expiry() {
        return expiry;
    }

    /** Reads fields across this object, so that it is in the cache. Requires no lock; see {@link Prefetcher}. */
    int load() {
        return index + (role == null ? 1 : 0) + (metadata == null ? 1 : 0);
    }

    /** The same for the objects that a request uses. */
    int loadParts() {
        return (isLocked() ? 1 : 0) + entries.size() + (int) position.sequence() + (listeners.hasTracked() ? 1 : 0);
    }

    /** See {@link HandleTable#peek}. Finds nothing while another thread uses the slot. */
    long peek(int hash) {
        return isLocked() ? Slabs.NONE : entries.table().peek(hash);
    }

    /**
     * Adds an entry for a key that is not present. Takes ownership of the value. A collection may be
     * changed in place until the slot is unlocked.
     */
    public Entry add(byte[] key, Object value) {
        return add(key, HashTable.hash(key), value);
    }

    /** As {@link #add(byte[], Object)}, if the {@link HashTable#hash} of the key is known. */
    public Entry add(byte[] key, int hash, Object value) {
        assert isLockedByMe();
        announceMove(value);
        KeyCounts.OfDatabase counts = contents.keyCounts.changing(StoredKey.databaseOf(key)); // it may need memory
        Entry entry = entries.add(key, hash, StringValue.stored(value, allocator.chunks()));
        entry.viewEpoch(viewEpoch);
        countKeys(counts, 1);
        contents.keys.add(index);
        memory.quarantined().count(entries, value, 1);
        noteValue(entry, 0);
        return entry;
    }

    /** Says how many keys an empty slot is about to get, so that its table need not grow step by step. */
    public void expect(long keys) {
        assert isLockedByMe();
        entries.table().expect(keys);
    }

    /** Replaces the value and keeps the expiry. */
    @SuppressWarnings("ReferenceEquality")
    public void setValue(Entry entry, Object value) {
        keepInViews(entry);
        if (entry.overwrite(value)) {
            return; // nothing that the slot counts has changed
        }
        Object old = entry.unpacked();
        announceMove(value);
        long before = Footprint.accounted(entry);
        entries.setValue(entry, StringValue.stored(value, allocator.chunks()));
        noteValue(entry, before);
        views.dropped(entry, old == value ? null : old);
        if (old != value) {
            memory.quarantined().count(entries, value, 1);
            release(old);
        }
    }

    private void release(@Nullable Object value) {
        memory.quarantined().count(entries, value, -1);
        allocator.storedChunks().removed(entries, value);
        StringValue.release(value, allocator.chunks());
    }

    /** Makes a packed string "raw", and fills it with zeros up to a length. Returns false if that can't be packed. */
    boolean resizeString(Entry entry, int newLength) {
        if (newLength > Packing.MAX_STRING_BYTES || !RecordLayout.fits(entry.keyEnd() - entry.keyStart(), newLength)) {
            return false;
        }
        keepInViews(entry);
        long before = Footprint.accounted(entry);
        entries.resizeString(entry, newLength);
        noteValue(entry, before);
        return true;
    }

    /** RENAME and MOVE bring a value from another slot, where a snapshot may still read it. */
    private void announceMove(Object value) {
        if (value instanceof Value collection && collection.isObserved()) {
            for (Value.MemberObserver observer : collection.observers()) {
                if (observer instanceof ValueView view) {
                    view.follow(this);
                }
            }
        }
    }

    /**
     * Must be called before the value of an entry is taken to be changed in place. Until the slot is unlocked, {@link
     * Entry#value} then returns the collection itself, and not a copy.
     */
    public void changing(Entry entry) {
        keepInViews(entry);
        if (entry.isPackedCollection()) {
            long before = Footprint.accounted(entry);
            entries.unpack(entry);
            resized(entry, Footprint.account(entry) - before);
            packLater(entry);
        }
    }

    private void keepInViews(Entry entry) {
        assert isLockedByMe();
        if (views.all().length > 0) { // a later view has a higher epoch than all entries
            views.changing(entry);
            entry.viewEpoch(viewEpoch);
        }
    }

    /** Must be called after the value of an entry was changed in place. */
    public void changed(Entry entry) {
        assert isLockedByMe();
        assert !entry.isPackedCollection() && views.have(entry) : "a change that was not announced";
        noteValue(entry, Footprint.accounted(entry));
    }

    /** Takes note of a new or changed value. The account had {@code bytesBefore} for its entry. */
    private void noteValue(Entry entry, long bytesBefore) {
        long growth = Footprint.account(entry) - bytesBefore;
        allocator.storedChunks().stored(entries, entry.unpacked());
        resized(entry, growth);
        if (expiry.noteParts(entry)) {
            contents.noteExpiry(this);
        }
        if (entry.mayPack()) {
            packLater(entry);
        }
        if (growth > 0) {
            allocator.lazyFree().keepPace(growth);
            if (entry.unpacked() != null && !entry.mayPack()) {
                allocator.freeFlushedFor(growth);
            }
        }
    }

    /**
     * Ends all entries, as the unlock does: packs the small collections that have changed, and frees the records of
     * removed and replaced values. For those who make many changes under one hold of the lock.
     */
    public void reclaim() {
        assert isLockedByMe();
        if (unpacked != null) {
            UnpackedEntries changed = unpacked;
            unpacked = null;
            changed.pack(this);
        }
        entries.reclaim();
    }

    /** Whether {@link #reclaim} would free a record. */
    public boolean isWorthReclaiming() {
        return entries.hasRetired();
    }

    private void packLater(Entry entry) {
        if (unpacked == null) {
            unpacked = new UnpackedEntries();
        }
        unpacked.add(entry);
    }

    /** Accounts for a change of the size of the entries. */
    void resized(Entry entry, long byBytes) {
        changedBytes += byBytes >= 0 ? byBytes : Math.min(-byBytes, Slabs.MAX_LENGTH); // a key leaves only one gap
        resized(byBytes);
        if (entry.hasExpiry()) {
            resizedExpiring(byBytes);
        }
    }

    private void resizedExpiring(long byBytes) {
        expiringBytes += byBytes;
        if (byBytes != 0 && isServed()) {
            memory.usage().resizedExpiring(byBytes);
        }
    }

    private void resized(long byBytes) {
        if (byBytes != 0) {
            bytes += byBytes;
            contents.keyCounts.noteBytes(this);
            memory.usage().resized(isServed(), byBytes);
        }
    }

    private void countExpiring(Entry entry, int more) {
        expiry.count(more);
        contents.keyCounts.addExpiring(contents.keyCounts.changing(entry.prefix()), index, more);
    }

    /** The memory of the node. */
    public NodeMemory memory() {
        return memory;
    }

    /** Bytes of the entries. Without the lock, the result may be outdated. */
    public long bytes() {
        return bytes;
    }

    public void setVersion(Entry entry, long version) {
        keepInViews(entry);
        entry.version(version);
    }

    /**
     * Gives a key a state that no command of this node has made, such as the one that another node has sent.
     *
     * @param value null removes the key
     * @param expireAtMs Unix time, or {@link Entry#NO_EXPIRY}
     */
    public void setState(byte[] key, @Nullable Object value, long expireAtMs, long version) {
        if (value == null) {
            remove(key, version);
        } else {
            int hash = HashTable.hash(key);
            Entry entry = find(key, hash);
            if (entry != null) {
                setValue(entry, value);
            } else {
                entry = add(key, hash, value);
            }
            setExpiry(entry, expireAtMs);
            setVersion(entry, version);
        }
        listeners().touched(key);
    }

    /** The same with the version of the slot's last write. */
    public void setState(byte[] key, @Nullable Object value, long expireAtMs) {
        setState(key, value, expireAtMs, position().lastVersion());
    }

    /** Sets the expiry of the key: a Unix time in milliseconds, or {@link Entry#NO_EXPIRY}. */
    public void setExpiry(Entry entry, long atMs) {
        keepInViews(entry);
        int more = (atMs == Entry.NO_EXPIRY ? 0 : 1) - (entry.hasExpiry() ? 1 : 0);
        if (more != 0) {
            countExpiring(entry, more);
            resizedExpiring(more * Footprint.accounted(entry));
        }
        if (atMs != Entry.NO_EXPIRY) {
            expiry.noteKey(entry, atMs);
            contents.noteExpiry(this);
        }
        entry.expireAtMs(atMs);
    }

    /** Lets the search for expired entries find an entry again that it has already reported. */
    public void expireLater(Entry entry) {
        expiry.noteParts(entry);
        if (entry.hasExpiry()) {
            expiry.noteKey(entry, entry.expireAtMs());
        }
        contents.noteExpiry(this);
    }

    /**
     * Removes the entry, if present, and remembers the deletion.
     *
     * @param version version of the write that deleted the key
     */
    public @Nullable Entry remove(byte[] key, long version) {
        noteDeletion(key, version);
        Entry entry = find(key);
        if (entry != null) {
            takeOut(entry);
        }
        return entry;
    }

    /** The same for an entry that is present. */
    public void remove(Entry entry, long version) {
        if (deletions.tombstones() != null) {
            noteDeletion(entry.key(), version);
        }
        takeOut(entry);
    }

    private void noteDeletion(byte[] key, long version) {
        assert isLockedByMe();
        if (deletions.tombstones() != null) {
            deletions.addTombstone(key, version);
            listeners.touchedQuietly(key); // the tombstone is news even if the key was missing
        }
    }

    /** Removes an entry that is present, without a tombstone. */
    void takeOut(Entry removed) {
        assert isLockedByMe();
        entries.remove(removed);
        countKeys(contents.keyCounts.changing(removed.prefix()), -1);
        keepInViews(removed);
        resized(removed, -Footprint.accounted(removed));
        views.dropped(removed, removed.unpacked());
        if (removed.hasExpiry()) {
            countExpiring(removed, -1);
        }
        release(removed.unpacked());
    }

    /**
     * Removes all entries by a write of {@code version}.
     *
     * @param told whether the caller notifies the clients that cache keys
     */
    public void flush(long version, boolean told) {
        assert isLockedByMe();
        listeners.endTracking(told);
        deletions.forgetAll();
        removeAll();
        deletions.noteFlush(version);
    }

    /**
     * Exchanges the keys with a locked slot of another database. Only for plain servers, which keep no record of
     * versions or deletions. Notifies the clients that watch a key that exists in either slot, and marks the queues of
     * waiting clients to be served.
     */
    public void swap(Slot other) {
        assert index == other.index && memory == other.memory;
        swapViews(other);
        if (entries.size() == 0 && other.entries.size() == 0) {
            return;
        }
        listeners.tellWatchers(key -> find(key) != null || other.find(key) != null);
        other.listeners.tellWatchers(key -> other.find(key) != null || find(key) != null);
        UnpackedEntries othersUnpacked = other.unpacked;
        other.unpacked = unpacked;
        unpacked = othersUnpacked;
        Records others = other.entries;
        other.entries = entries;
        entries = others;
        long growth = other.bytes - bytes;
        resized(growth);
        other.resized(-growth);
        long expiringGrowth = other.expiringBytes - expiringBytes;
        resizedExpiring(expiringGrowth);
        other.resizedExpiring(-expiringGrowth);
        expiry.swap(other.expiry);
        noteContents();
        other.noteContents();
        listeners.wakeWaiting();
        other.listeners.wakeWaiting();
        position.alignVersions(other.position);
    }

    private void noteContents() {
        recount();
        if (entries.size() > 0) {
            contents.keys.add(index);
        }
        if (expiry.mayExpire()) {
            contents.noteExpiry(this);
        }
    }

    /** Exchanges the views. The database of a view is the one in which its keys were at its start. */
    private void swapViews(Slot other) {
        AttachedViews others = other.views;
        other.views = views;
        views = others;
        viewEpoch = Math.max(viewEpoch, other.viewEpoch);
        other.viewEpoch = viewEpoch;
        views.movedTo(this);
        other.views.movedTo(other);
    }

    /** Gives up the replica: removes all entries and everything that is known about them. */
    public void clear() {
        assert isLockedByMe();
        markInconsistent();
        if (mayHaveReaders()) {
            listeners.untrack();
        }
        deletions.forgetAll();
        removeAll();
    }

    void removeAll() {
        listeners.clearing(key -> true);
        deletions.noteRemoved(this::snapshot);
        reclaim();
        Records removed = entries;
        ClearedEntries cleared = new ClearedEntries(removed, bytes, allocator.lazyFree());
        if (entries.size() > 0 || views.all().length > 0) {
            entries = new Records(allocator.slabs(), index);
        }
        long clearedBytes = bytes;
        resized(-bytes);
        memory.quarantined().cleared(removed);
        allocator.storedChunks().cleared(removed);
        views.clearing(cleared, clearedBytes);
        cleared.release();
        resizedExpiring(-expiringBytes);
        expiry.clear();
        recount();
    }

    // ---- snapshots ----

    /**
     * Lets a view keep the present state, until {@link #detach}. Several views can be attached at the same time.
     *
     * @return a new epoch. Exactly the keys that are unchanged since now have a lower {@link Entry#viewEpoch}
     */
    public int attach(CopyOnWriteView view) {
        assert isLockedByMe();
        views = views.with(view);
        view.movedTo(this);
        return ++viewEpoch;
    }

    public void detach(CopyOnWriteView view) {
        assert isLockedByMe();
        views = views.without(view);
    }

    /** Visits entries from {@code cursor} on and returns the next cursor, 0 at the end. */
    public long scan(long cursor, Consumer<Entry> visitor) {
        return entries.scan(cursor, visitor);
    }

    public void forEach(Consumer<Entry> visitor) {
        entries.forEach(visitor);
    }

    /** Visits the entries with this {@link Entry#hash}. */
    public void forEachWithHash(int hash, Consumer<Entry> visitor) {
        entries.forEachWithHash(hash, visitor);
    }

    /** The entries in an array, so that the slot can change while they are visited. */
    public Entry[] snapshot() {
        if (entries.size() == 0) {
            return NO_ENTRIES;
        }
        List<Entry> all = new ArrayList<>(entries.size());
        entries.forEach(all::add);
        return all.toArray(NO_ENTRIES);
    }

    public @Nullable Entry random(RandomGenerator random) {
        return entries.random(random);
    }
}
