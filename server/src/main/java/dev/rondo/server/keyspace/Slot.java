package dev.rondo.server.keyspace;

import dev.rondo.server.stats.Guard;
import dev.rondo.server.type.BorrowedString;
import dev.rondo.server.type.HashTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of the 16384 slots: the unit of ownership, atomicity, order and replication.
 *
 * <ul>
 *   <li>Methods require the slot's lock, except {@link #lock}, {@link #index}, {@link #role}, {@link #isServed},
 *       {@link #occupant}, {@link #size}, {@link #expiring} and those that say so.
 *   <li>The lock is held for microseconds, and never during I/O.
 *   <li>A thread that locks several slots takes them in ascending order of database and index.
 * </ul>
 *
 * <p>The class is long because it has everything that one lock guards. A part with its own lock rules would be easier
 * to misuse.
 */
public final class Slot {
    /** The role of this node for the slot. */
    public enum Role {
        /** The node has no usable copy. Requests are sent elsewhere. */
        ABSENT,
        /** The node has the data and serves it. */
        PRIMARY,
        /** The node has a copy that follows the primary. The copy is complete if {@link Slot#isInSync}. */
        REPLICA,
        /** The node is handing the slot over. Requests wait for the outcome. */
        PARKED
    }

    private static final Logger log = LoggerFactory.getLogger(Slot.class);
    private static final Entry[] NO_ENTRIES = {};
    private static final Image[] NO_IMAGES = {};
    /** A thread spins for up to about ten microseconds before it sleeps at the lock. Waking it would take longer. */
    private static final int MAX_SPINS = 200;
    /** Maximum number of tracked keys evicted per lock hold. */
    private static final int MAX_EVICTED = 1024;
    /** Size of the counter in the lower bits of a version. The upper bits are milliseconds. */
    static final int VERSION_COUNTER_BITS = 16;

    private final int database;
    private final int index;
    private final ReentrantLock lock = new ReentrantLock();
    private HashTable<Entry> entries = new HashTable<>();
    private @Nullable List<Entry> unpacked; // to be packed when the slot is unlocked; null if there are none
    private final ExpirySearch expiry = new ExpirySearch();
    private long sequence;
    private long lastVersion;
    private volatile Role role = Role.ABSENT;
    private boolean inSync;
    private boolean whole;
    private volatile @Nullable Occupant occupant; // written under the lock
    private @Nullable Runnable whenVacant; // null unless a change waits for the occupant
    private @Nullable KeyWatchers watchers; // null while no key is watched
    private @Nullable KeyQueues queues; // null while no client waits for a key
    private @Nullable List<Observer> observers;
    private @Nullable Waitlist parked;
    private @Nullable Tombstones tombstones; // null if no other node can have a copy of a deleted key
    private long flushedAt;
    private @Nullable BooleanSupplier keepsRemoved; // null if nobody calls takeRemoved
    private @Nullable List<byte[]> removed; // since the last takeRemoved; null if the slot was not emptied since then
    private Image[] images = NO_IMAGES; // of the files that are being written; the array never changes
    private final MemoryUse memory;
    private final SlotContents contents;
    private long bytes; // of the entries
    private final TrackingTable tracking;
    private @Nullable TrackedKeys tracked; // null while no client caches keys of this slot
    private Map<String, byte[]> notes = Map.of(); // the map never changes

    Slot(int database, int index, TrackingTable tracking, MemoryUse memory, SlotContents contents) {
        this.contents = contents;
        this.database = database;
        this.index = index;
        this.tracking = tracking;
        this.memory = memory;
    }

    /** The database of the slot; 0 in cluster mode. */
    public int database() {
        return database;
    }

    public int index() {
        return index;
    }

    public void lock() {
        for (int spins = 0; spins < MAX_SPINS; spins++) {
            if ((spins == 0 || !lock.isLocked()) && lock.tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        lock.lock();
    }

    /**
     * Releases the lock. If keys with waiting clients were changed and their queues were not served, notifies one of
     * these clients first.
     */
    public void unlock() {
        try {
            assert contents.cover(this) : "slot " + index + " has something that regular tasks would not find";
            if (queues != null) {
                queues.announce(this);
            }
            if (unpacked != null && lock.getHoldCount() == 1) {
                List<Entry> changed = unpacked;
                unpacked = null;
                pack(changed);
            }
            if (entries.isResizing() && lock.getHoldCount() == 1) {
                entries.moveSome();
            }
        } finally {
            lock.unlock();
        }
    }

    public boolean tryLock() {
        return lock.tryLock();
    }

    public boolean isLockedByMe() {
        return lock.isHeldByCurrentThread();
    }

    // ---- ownership ----

    public Role role() {
        return role;
    }

    public boolean isPrimary() {
        return role == Role.PRIMARY;
    }

    /** Whether the copy is complete: true for a primary, and for a replica that has applied everything it was sent. */
    public boolean isInSync() {
        return inSync;
    }

    /**
     * Whether the entries are a state that the slot once had. This is true if the copy was complete at some moment and
     * nothing of it was discarded since.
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
     * @param complete whether the entries are a complete copy
     */
    public void become(Role newRole, boolean complete) {
        assert isLockedByMe();
        boolean stays = newRole == Role.PRIMARY
                || newRole == Role.PARKED
                || newRole == Role.REPLICA && complete && role == Role.REPLICA;
        if (!stays && mayHaveReaders()) {
            untrack();
        }
        boolean wasServed = isServed();
        role = newRole;
        if (isServed() != wasServed) {
            memory.resized(wasServed, -bytes);
            memory.resized(!wasServed, bytes);
            memory.countExpiring(wasServed ? -expiry.expiring() : expiry.expiring());
        }
        inSync = complete;
        whole = complete || whole && newRole != Role.ABSENT;
        if (queues != null) {
            queues.roleChanged(this);
        }
        releaseParked();
    }

    /** Whether the keys count as this node's own, not as a copy. They do until a handover is complete. */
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

    // ---- occupation ----

    /** Reserves the slot for a script. */
    public void occupy(Occupant newOccupant) {
        assert isLockedByMe();
        occupant = newOccupant;
    }

    /** Ends the reservation by a script, unless the slot was taken from it. Then makes the change that has waited. */
    public void vacate(Occupant leaving) {
        assert isLockedByMe();
        if (occupant != leaving) {
            return;
        }
        occupant = null;
        Runnable change = whenVacant;
        if (change != null) {
            whenVacant = null;
            Guard.run(log, "A slot can't be changed after a script", change);
        }
    }

    /** Makes a change as soon as the present script leaves, before any other script or request can use the slot. */
    public void whenVacant(Runnable change) {
        assert isLockedByMe() && occupant != null && whenVacant == null;
        whenVacant = change;
    }

    /**
     * Takes a slot that this node does not serve from the script that reads it, so that its contents may change. The
     * next command of the script in this slot fails. So the script never sees two states.
     */
    public void displace() {
        assert isLockedByMe() && !isServed();
        Occupant reader = occupant;
        if (reader != null) {
            vacate(reader);
            reader.releaseWaiting();
        }
    }

    /** The script that keeps the slot; null if there is none. Without the lock, the result may be outdated. */
    public @Nullable Occupant occupant() {
        return occupant;
    }

    /** Whether a script keeps the slot, so that nobody else may access its contents. */
    public boolean isOccupied() {
        return occupant != null;
    }

    /**
     * Whether this node serves the slot, and a script has perhaps changed some keys and not committed its effects yet.
     */
    public boolean isHalfDone() {
        Occupant present = occupant;
        return present != null && present.mayHaveChanges() && isServed();
    }

    // ---- order ----

    /** The sequence number of the last effect applied to this slot. */
    public long sequence() {
        return sequence;
    }

    /** Increments and returns the sequence number. */
    public long nextSequence() {
        assert isLockedByMe();
        return ++sequence;
    }

    /** Continues from a sequence number of the primary. */
    public void sequence(long number, long version) {
        assert isLockedByMe();
        sequence = number;
        lastVersion = Math.max(lastVersion, version);
    }

    /** Restarts from the numbers of a copy, or from 0 if there is no copy. */
    public void reset(long number, long version) {
        assert isLockedByMe();
        sequence = number;
        lastVersion = version;
        notes = Map.of();
    }

    public long lastVersion() {
        return lastVersion;
    }

    /**
     * The version of a write at {@code nowMs}, strictly increasing in this slot. It is a hybrid logical clock, with
     * milliseconds in the upper 48 bits and a counter below (Kulkarni et al., "Logical Physical Clocks", 2014).
     */
    public long nextVersion(long nowMs) {
        assert isLockedByMe();
        lastVersion = Math.max(lastVersion + 1, nowMs << VERSION_COUNTER_BITS);
        return lastVersion;
    }

    // ---- notes ----

    /**
     * What the slot's log says besides the keys, by name. All copies of the slot have the same notes. Clients do not
     * see them. The map never changes.
     */
    public Map<String, byte[]> notes() {
        return notes;
    }

    /** Sets a note, or removes it if the content is null. Belongs to a change of the slot, like a write of a key. */
    public void note(String name, byte @Nullable [] content) {
        assert isLockedByMe();
        Map<String, byte[]> next = new HashMap<>(notes);
        if (content == null) {
            next.remove(name);
        } else {
            next.put(name, content);
        }
        notes = Map.copyOf(next);
    }

    // ---- entries ----

    /**
     * The number of keys, including expired keys that were not removed yet. Without the lock, the result may be
     * outdated.
     */
    public int size() {
        return entries.size();
    }

    /** The number of keys that have an expiry. */
    public int expiring() {
        return expiry.expiring();
    }

    /** The entry of {@code key}, expired or not. */
    public @Nullable Entry find(byte[] key) {
        return entries.size() == 0 ? null : entries.find(key, HashTable.hash(key));
    }

    /** As {@link #find(byte[])}, if the {@link HashTable#hash} of the key is known. */
    public @Nullable Entry find(byte[] key, int hash) {
        return entries.find(key, hash);
    }

    boolean isResizing() {
        return entries.isResizing();
    }

    /**
     * Reads the first, a middle and the last field of this object, its lock and its table, for {@link Prefetcher}.
     * Requires no lock.
     */
    int load() {
        int fields = (int) sequence + (role == null ? 1 : 0) + (notes == null ? 1 : 0);
        return fields + (lock.isLocked() ? 1 : 0) + entries.size();
    }

    /** The same for the bucket of a key. */
    int loadBucket(int hash) {
        return entries.loadBucket(hash);
    }

    /**
     * The entry that {@link #find} probably reads first; null if another thread uses the slot. Reads without the lock,
     * so nothing may depend on the result.
     */
    @Nullable Entry glance(int hash) {
        return lock.isLocked() ? null : entries.glance(hash);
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
        return insert(key, new Entry(key, hash, value));
    }

    /** As {@link #add(byte[], int, Object)}, with a copy of a string. */
    public Entry addCopy(byte[] key, int hash, BorrowedString string) {
        return insert(key, Entry.of(key, hash, string));
    }

    /** Says how many keys an empty slot is about to get, so that its table need not grow step by step. */
    public void expect(long keys) {
        assert isLockedByMe();
        entries.expect(keys);
    }

    private Entry insert(byte[] key, Entry entry) {
        assert isLockedByMe();
        for (Image image : images) {
            image.adding(key);
        }
        entries.add(entry);
        contents.keys.add(index);
        noteValue(entry, 0);
        return entry;
    }

    /** Replaces the value and keeps the expiry. */
    public void setValue(Entry entry, Object value) {
        keepInImages(entry);
        long before = Footprint.accounted(entry);
        entry.value(value);
        noteValue(entry, before);
    }

    /**
     * Must be called before the value of an entry is taken to be changed in place. Until the slot is unlocked, {@link
     * Entry#value} then returns the collection itself, and not a copy.
     */
    public void changing(Entry entry) {
        keepInImages(entry);
        if (entry.isPackedCollection()) {
            long before = Footprint.accounted(entry);
            entry.unpack();
            resized(Footprint.account(entry) - before);
            packLater(entry);
        }
    }

    private void keepInImages(Entry entry) {
        assert isLockedByMe();
        for (Image image : images) {
            image.changing(entry);
        }
    }

    /** Must be called after the value of an entry was changed in place. */
    public void changed(Entry entry) {
        assert isLockedByMe();
        assert !entry.isPackedCollection() && Arrays.stream(images).allMatch(image -> image.has(entry))
                : "a change that was not announced";
        noteValue(entry, Footprint.accounted(entry));
    }

    /** Takes note of a new or changed value. The account had {@code bytesBefore} for its entry. */
    private void noteValue(Entry entry, long bytesBefore) {
        resized(Footprint.account(entry) - bytesBefore);
        if (expiry.noteParts(entry)) {
            contents.expiries.add(index);
        }
        if (entry.mayPack()) {
            packLater(entry);
        }
    }

    private void packLater(Entry entry) {
        if (unpacked == null) {
            unpacked = new ArrayList<>(1);
        } else if (unpacked.get(unpacked.size() - 1) == entry) {
            return;
        }
        unpacked.add(entry);
    }

    /** Packs the collections that were added or changed. Nobody uses their objects any more. */
    private void pack(List<Entry> changed) {
        for (int i = 0; i < changed.size(); i++) {
            Entry entry = changed.get(i);
            if (entries.contains(entry)) {
                long before = Footprint.accounted(entry);
                try {
                    entry.pack();
                } catch (OutOfMemoryError e) { // the change is committed, and the entry is valid as it is
                    return;
                }
                resized(Footprint.accounted(entry) - before);
            }
        }
    }

    private void resized(long byBytes) {
        if (byBytes != 0) {
            bytes += byBytes;
            memory.resized(isServed(), byBytes);
        }
    }

    private void countExpiring(int more) {
        if (more != 0) {
            expiry.count(more);
            if (isServed()) {
                memory.countExpiring(more);
            }
        }
    }

    /** Bytes of the entries. Without the lock, the result may be outdated. */
    public long bytes() {
        return bytes;
    }

    public void setVersion(Entry entry, long version) {
        keepInImages(entry);
        entry.version = version;
    }

    /** Sets the expiry of the key: a Unix time in milliseconds, or {@link Entry#NO_EXPIRY}. */
    public void setExpiry(Entry entry, long atMs) {
        keepInImages(entry);
        countExpiring((atMs == Entry.NO_EXPIRY ? 0 : 1) - (entry.hasExpiry() ? 1 : 0));
        entry.expireAtMs = atMs;
        if (atMs != Entry.NO_EXPIRY) {
            expiry.note(atMs);
            contents.expiries.add(index);
        }
    }

    /**
     * Removes the entry, if present, and remembers the deletion.
     *
     * @param version version of the write that deleted the key
     */
    public @Nullable Entry remove(byte[] key, long version) {
        assert isLockedByMe();
        if (tombstones != null) {
            addTombstone(key, version);
            touchedQuietly(key); // the tombstone is news even if the key was missing
        }
        return entries.size() == 0 ? null : takeOut(key);
    }

    private @Nullable Entry takeOut(byte[] key) {
        Entry removed = entries.remove(key, HashTable.hash(key));
        if (removed != null) {
            keepInImages(removed);
            resized(-Footprint.accounted(removed));
            if (removed.hasExpiry()) {
                countExpiring(-1);
            }
        }
        return removed;
    }

    /**
     * Removes all entries by a write of {@code version}.
     *
     * @param told whether the caller notifies the clients that cache keys
     */
    public void flush(long version, boolean told) {
        assert isLockedByMe();
        if (told) {
            forgetReaders();
        } else {
            untrack();
        }
        removeAll();
        flushedAt = version;
    }

    /**
     * Makes the slot keep the keys that are removed together, until {@link #takeRemoved}.
     *
     * @param isWanted asked before each such removal, because keeping takes time for each key
     */
    public void keepRemoved(BooleanSupplier isWanted) {
        assert isLockedByMe();
        keepsRemoved = isWanted;
    }

    /**
     * Returns the keys that were removed together since the last call, because the slot was emptied or flushed; null if
     * it was not. They may have been written again since then. The list omits keys that were removed while
     * {@code isWanted} returned false.
     */
    public @Nullable List<byte[]> takeRemoved() {
        assert isLockedByMe();
        List<byte[]> taken = removed;
        removed = null;
        return taken;
    }

    private boolean areRemovedWanted() {
        return keepsRemoved != null && keepsRemoved.getAsBoolean();
    }

    private void noteRemoved(Entry[] all) {
        if (keepsRemoved != null) {
            removed = removed == null ? new ArrayList<>(all.length) : removed;
            for (Entry entry : all) {
                removed.add(entry.key());
            }
        }
    }

    /** Removes the entries that were written before {@code version}, after the other side of a split was flushed. */
    public void flushUpTo(long version) {
        assert isLockedByMe();
        Entry[] older = Arrays.stream(snapshot())
                .filter(entry -> entry.version < version)
                .toArray(Entry[]::new);
        noteRemoved(areRemovedWanted() ? older : NO_ENTRIES);
        for (Entry entry : older) {
            byte[] key = entry.key();
            takeOut(key);
            touched(key);
        }
        flushedAt = Math.max(flushedAt, version);
        doubt(); // the flush also concerns keys that are not here
    }

    /**
     * Exchanges the keys with a locked slot of another database. Only for plain servers, which keep no record of
     * versions or deletions. Notifies the clients that watch a key that exists in either slot, and marks the queues of
     * waiting clients to be served.
     */
    public void swap(Slot other) {
        swapImages(other);
        if (entries.size() == 0 && other.entries.size() == 0) {
            return;
        }
        tellWatchersOfSwap(other);
        other.tellWatchersOfSwap(this);
        List<Entry> othersUnpacked = other.unpacked;
        other.unpacked = unpacked;
        unpacked = othersUnpacked;
        HashTable<Entry> others = other.entries;
        other.entries = entries;
        entries = others;
        long growth = other.bytes - bytes;
        resized(growth);
        other.resized(-growth);
        expiry.swap(other.expiry);
        noteContents();
        other.noteContents();
        wakeWaiting();
        other.wakeWaiting();
        lastVersion = Math.max(lastVersion, other.lastVersion);
        other.lastVersion = lastVersion;
    }

    private void noteContents() {
        if (entries.size() > 0) {
            contents.keys.add(index);
        }
        if (expiry.mayExpire()) {
            contents.expiries.add(index);
        }
    }

    /** Exchanges the images. The database of an image is the one in which its keys were at its start. */
    private void swapImages(Slot other) {
        Image[] others = other.images;
        other.images = images;
        images = others;
        for (Image image : images) {
            image.movedTo(this);
        }
        for (Image image : other.images) {
            image.movedTo(other);
        }
    }

    private void tellWatchersOfSwap(Slot other) {
        if (watchers != null) {
            watchers.touched(key -> find(key) != null || other.find(key) != null);
        }
    }

    private void wakeWaiting() {
        if (queues != null) {
            queues.changedAll(key -> find(key) != null);
        }
    }

    // ---- deletions ----

    /** Makes the slot remember deletions from now on. */
    public void keepTombstones(TombstoneBudget tombstoneBudget) {
        tombstones = new Tombstones(tombstoneBudget);
    }

    /** The deletions of single keys; null if the slot does not remember them. */
    public @Nullable Tombstones tombstones() {
        return tombstones;
    }

    /** The version of the last write that removed all entries; 0 if there was none. */
    public long flushedAt() {
        return flushedAt;
    }

    /** The version of the last known write that deleted {@code key}; 0 if there was none. */
    public long deletedAt(byte[] key) {
        return tombstones == null ? flushedAt : Math.max(flushedAt, tombstones.deletedAt(key));
    }

    /** Whether this slot remembers any deletion. */
    public boolean hasDeletions() {
        return flushedAt != 0 || tombstones != null && tombstones.first() < tombstones.end();
    }

    /** Whether there may be deletions to forget. Without the lock, the result may be outdated. */
    boolean mayRememberDeletions() {
        Tombstones present = tombstones;
        return present != null && present.first() < present.end();
    }

    /** Whether another node may hold keys that are unknown to this slot, and bring them back. Requires no lock. */
    public boolean mayOthersHaveMore() {
        return tombstones != null && tombstones.mayOthersHaveMore();
    }

    /** Forgets the deletions before {@code version} and returns their number. */
    public int forgetDeletions(long version) {
        return tombstones == null ? 0 : tombstones.dropBefore(version);
    }

    /** Remembers a deletion by another node. The key may have been written again since then. */
    public void addTombstone(byte[] key, long version) {
        assert isLockedByMe();
        if (tombstones != null) {
            tombstones.addTombstone(key, version);
            contents.deletions.add(index);
        }
    }

    /** Forgets all deletions, for example to replace them by those of another node. */
    public void forgetAllDeletions() {
        assert isLockedByMe();
        flushedAt = 0;
        if (tombstones != null) {
            tombstones.dropAll();
        }
    }

    /** Removes the entries with the chosen keys as if they had never been here, and returns these keys. */
    public List<byte[]> discard(Predicate<byte[]> chosen) {
        assert isLockedByMe();
        markInconsistent();
        List<byte[]> discarded = new ArrayList<>();
        for (Entry entry : snapshot()) {
            byte[] key = entry.key();
            if (chosen.test(key)) {
                takeOut(key);
                touched(key);
                discarded.add(key);
            }
        }
        return discarded;
    }

    /** Gives up the copy: removes all entries and everything that is known about them. */
    public void clear() {
        assert isLockedByMe();
        markInconsistent();
        if (mayHaveReaders()) {
            untrack();
        }
        removeAll();
    }

    private void removeAll() {
        forgetAllDeletions();
        doubt();
        if (watchers != null) {
            for (Entry entry : snapshot()) {
                touched(entry.key());
            }
        }
        if (queues != null) {
            queues.cleared();
        }
        noteRemoved(areRemovedWanted() ? snapshot() : NO_ENTRIES);
        for (Image image : images) {
            image.clearing(snapshot());
        }
        entries.clear();
        resized(-bytes);
        countExpiring(-expiry.expiring());
        expiry.clear();
    }

    // ---- snapshots ----

    /**
     * Keeps the state that the slot had at one moment, while the slot goes on changing. Called under the slot's lock,
     * before each change.
     */
    public interface Image {
        /** Called when the slot that shows this state is another one than before, after databases were swapped. */
        void movedTo(Slot home);

        /** Called before an entry changes, or when it was removed but is still as it was. */
        void changing(Entry entry);

        /** Called before a key is added. */
        void adding(byte[] key);

        /** Called before all entries are removed. Nobody changes them afterwards. */
        void clearing(Entry[] all);

        /** Whether the state of the entry is kept, so that the entry may differ from it. */
        boolean has(Entry entry);
    }

    /** Begins to keep the present state, until {@link #hide}. Several states can be kept at the same time. */
    public void show(Image image) {
        assert isLockedByMe();
        images = Arrays.copyOf(images, images.length + 1);
        images[images.length - 1] = image;
        image.movedTo(this);
    }

    /** Ends to keep a state. */
    public void hide(Image image) {
        assert isLockedByMe();
        images = images.length == 1
                ? NO_IMAGES
                : Arrays.stream(images).filter(each -> each != image).toArray(Image[]::new);
    }

    /** Visits entries from {@code cursor} on and returns the next cursor, 0 at the end. */
    public long scan(long cursor, Consumer<Entry> visitor) {
        return entries.scan(cursor, visitor);
    }

    /** See {@link HashTable#glanceAtScan}. */
    int glanceAtScan(long cursor, @Nullable Entry[] firsts) {
        return entries.glanceAtScan(cursor, firsts);
    }

    public void forEach(Consumer<Entry> visitor) {
        entries.forEach(visitor);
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

    // ---- eviction ----

    /** A random evictable key; null if none was found. */
    public EvictionPool.@Nullable Candidate evictionCandidate(RandomGenerator random, long nowMs, EvictionRules rules) {
        Entry entry =
                rules.policy().isVolatileOnly() ? ExpirySearch.anyExpiring(entries, random) : entries.random(random);
        return entry == null
                ? null
                : new EvictionPool.Candidate(this, entry.key(), rules.policy().score(entry, nowMs, rules));
    }

    /**
     * Whether the key of a candidate, with its present entry, is still evictable, and its score is not lower than
     * before.
     */
    public boolean isStill(EvictionPool.Candidate candidate, Entry entry, long nowMs, EvictionRules rules) {
        return (entry.hasExpiry() || !rules.policy().isVolatileOnly())
                && rules.policy().score(entry, nowMs, rules) >= candidate.score();
    }

    /** Whether anything in the slot has an expiry. Without the lock, the result may be outdated. */
    boolean mayExpire() {
        return expiry.mayExpire();
    }

    /** Whether a search for expired entries is useful now. */
    boolean mayHoldExpired(long nowMs) {
        return expiry.mayHoldExpired(nowMs);
    }

    /**
     * Visits about {@code maxVisited} entries, starting where the last call ended. Returns those that have expired, or
     * have an expired part. The caller must remove them.
     *
     * <p>A pass over all entries finds out when the next one expires. After a pass, a large slot is left alone for a
     * while, one millisecond per thousand entries. Otherwise every single expired key would cost a pass.
     */
    List<Entry> findExpired(long nowMs, int maxVisited) {
        return expiry.findExpired(entries, nowMs, maxVisited);
    }

    // ---- watching ----

    /** Called under the slot's lock when a key was changed or removed. */
    public interface KeyWatcher {
        void keyTouched();
    }

    public void watch(byte[] key, KeyWatcher watcher) {
        assert isLockedByMe();
        if (watchers == null) {
            watchers = new KeyWatchers();
        }
        watchers.add(key, watcher);
    }

    public void unwatch(byte[] key, KeyWatcher watcher) {
        assert isLockedByMe();
        if (watchers != null) {
            watchers.remove(key, watcher);
            watchers = watchers.isEmpty() ? null : watchers;
        }
    }

    /**
     * Called under the slot's lock for every change of the slot's contents. It may {@link #unobserve} itself during a
     * call.
     */
    public interface Observer {
        /** Called when the key was changed or removed. */
        void touched(byte[] key);

        /** Called when all keys were removed, or any key may have changed. */
        void cleared();
    }

    /** Tells the observers that any key may have changed, for example because a fault interrupted a change. */
    public void doubt() {
        List<Observer> present = observers;
        for (int i = present == null ? 0 : present.size(); i > 0; i--) { // backwards: it may remove itself
            present.get(i - 1).cleared();
        }
    }

    /** Notifies the observer of every change, until {@link #unobserve}. */
    public void observe(Observer observer) {
        assert isLockedByMe();
        if (observers == null) {
            observers = new ArrayList<>(1);
        }
        observers.add(observer);
    }

    public void unobserve(Observer observer) {
        assert isLockedByMe();
        if (observers != null && observers.remove(observer) && observers.isEmpty()) {
            observers = null;
        }
    }

    /**
     * Must be called after a change of {@code key} that is reported to observers only, and not to clients that cache,
     * watch or wait for the key.
     */
    public void touchedQuietly(byte[] key) {
        assert isLockedByMe();
        List<Observer> present = observers;
        for (int i = present == null ? 0 : present.size(); i > 0; i--) { // backwards: it may remove itself
            present.get(i - 1).touched(key);
        }
    }

    /** Must be called after every other change of {@code key}. */
    public void touched(byte[] key) {
        touched(key, null, null);
    }

    /** As {@link #touched(byte[])}, with the client that made the change. */
    public void touched(byte[] key, @Nullable Object by) {
        touched(key, by, by);
    }

    /** As {@link #touched(byte[], Object)}. Copies the key only if anybody is interested. */
    public void touched(Entry entry, @Nullable Object by) {
        if (tracked != null || tracking.listener() != null || observers != null || watchers != null || queues != null) {
            touched(entry.key(), by, by);
        }
    }

    /** As {@link #touched(byte[])}, for an expired key, with the client that found it expired. */
    public void expired(byte[] key, @Nullable Object metBy) {
        touched(key, metBy, null);
    }

    private void touched(byte[] key, @Nullable Object by, @Nullable Object changedBy) {
        if (tracked != null) {
            tracked.changed(key, by);
            tracked = tracked.isEmpty() ? null : tracked;
        }
        ChangeListener listener = tracking.listener();
        if (listener != null) {
            listener.changed(key, changedBy);
        }
        touchedQuietly(key);
        if (watchers != null) {
            watchers.touched(key);
        }
        if (queues != null) {
            queues.touched(key, find(key) != null);
        }
    }

    // ---- clients that cache ----

    /** Remembers that a client has read a key, until the key changes or is no longer served here. */
    public void track(byte[] key, KeyTracker tracker) {
        assert isLockedByMe();
        if (tracked == null) {
            tracked = new TrackedKeys(tracking);
        }
        tracked.add(key, tracker);
    }

    /** Whether clients may have read keys of this slot. Otherwise, no client has to be notified. */
    private boolean mayHaveReaders() {
        return role == Role.PRIMARY || role == Role.PARKED || role == Role.REPLICA && inSync;
    }

    /** Notifies clients that changes of keys in this slot are no longer reported. */
    private void untrack() {
        if (tracked != null) {
            tracking.detach(tracked);
            tracked = null;
        }
        ChangeListener listener = tracking.listener();
        if (listener != null) {
            listener.changesMissed();
        }
    }

    private void forgetReaders() {
        if (tracked != null) {
            tracked.detached();
            tracked = null;
        }
    }

    /**
     * Evicts tracked keys while the node tracks too many. Skips the slot if it is locked. Must be called without the
     * lock.
     */
    void evictTracked() {
        if (tracked != null && tryLock()) { // read without the lock, so it may be outdated
            try {
                if (tracked != null) {
                    tracked.evict(MAX_EVICTED);
                    tracked = tracked.isEmpty() ? null : tracked;
                }
            } finally {
                unlock();
            }
        }
    }

    // ---- waiting ----

    /** Adds a client to the end of the queue for a key. */
    public void join(byte[] key, KeyWaiter waiter) {
        assert isLockedByMe();
        if (queues == null) {
            queues = new KeyQueues();
        }
        queues.join(key, waiter);
    }

    public void leave(byte[] key, KeyWaiter waiter) {
        assert isLockedByMe();
        if (queues != null) {
            queues.leave(key, waiter);
            queues = queues.isEmpty() ? null : queues;
        }
    }

    /** Whether a key with waiting clients has changed, and its queue was not served yet. */
    public boolean hasTouchedQueues() {
        return queues != null && queues.hasTouched();
    }

    /** {@link System#nanoTime} of the earliest change of a key with an unserved queue. There must be such a key. */
    public long firstTouchedAtNs() {
        assert queues != null;
        return queues.firstTouchedAtNs();
    }

    /**
     * Returns the first changed key with an unserved queue and clears its mark; null if there is none. The caller must
     * serve the queue.
     */
    public byte @Nullable [] pollTouchedQueue() {
        return queues == null ? null : queues.pollTouched();
    }

    /** All changed keys with an unserved queue. */
    public List<byte[]> touchedQueues() {
        return queues == null ? List.of() : queues.touchedKeys();
    }

    /** Marks the queue of a key to be served again. */
    public void touchQueue(byte[] key) {
        if (queues != null) {
            queues.touched(key, true);
        }
    }

    /** The clients that wait for the key, in order. This is a view, which must not change while it is visited. */
    public Collection<KeyWaiter> waiters(byte[] key) {
        return queues == null ? List.of() : queues.waiters(key);
    }

    /** Whether a client that waits for the key is also notified of its deletion. */
    public boolean hasDeletionWaiter(byte[] key) {
        return queues != null && queues.hasDeletionWaiter(key);
    }
}
