package dev.rondo.server.command;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StringEditing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the locked slots, as a command sees them: by their names, in the selected database, and without those
 * that have expired. Confined to the thread of its {@link Call}.
 *
 * <p>Every change of a key must go through {@link #changed} or another method of this class. These methods do the
 * following:
 *
 * <ul>
 *   <li>They set the version of the entry.
 *   <li>They notify clients that watch the key.
 *   <li>They mark the command for propagation.
 * </ul>
 */
public final class CallKeys {
    private final Call call;
    private final CallEffects effects;
    private final CallEvents events;
    private final Maintenance maintenance;
    private final List<Slot> unreclaimed = new ArrayList<>(); // where the last command has left records to free

    private @Nullable Slot slot; // of all keys; null if they may be in several slots
    private byte @Nullable [] hashedKey;
    private int hash; // of hashedKey

    CallKeys(Call call, CallEffects effects, CallEvents events, Maintenance maintenance) {
        this.call = call;
        this.effects = effects;
        this.events = events;
        this.maintenance = maintenance;
    }

    /** The slot of {@code key}. It must be locked. */
    public Slot slotOf(byte[] key) {
        assert isSlotOfKeyspace();
        return slot != null ? slot : call.keyspace().slotOf(key);
    }

    /** The slot of an entry. It must be locked. */
    public Slot slotOf(Entry entry) {
        assert isSlotOfKeyspace();
        return slot != null ? slot : call.keyspace().slotOf(entry.name());
    }

    /** If this is false, a command changes one database, and its effect names another one. */
    private boolean isSlotOfKeyspace() {
        return slot == null || slot.database() == call.keyspace().database();
    }

    // ---- finding keys ----

    /** Finds a live key for a command that only reads it. Counts a hit or a miss. */
    public @Nullable Entry read(byte[] key) {
        Entry entry = readUntouched(key);
        if (entry != null) {
            used(entry);
        }
        return entry;
    }

    /** Like {@link #read}, but does not mark the key as used. */
    public @Nullable Entry readUntouched(byte[] key) {
        Entry entry = inspect(key);
        if (entry == null) {
            events.publish(EventClass.KEY_MISS, "keymiss", key);
        }
        return entry;
    }

    /** Like {@link #readUntouched}, but publishes no event for a miss. For commands that ask about the entry. */
    public @Nullable Entry inspect(byte[] key) {
        Entry entry = peek(key);
        if (entry == null) {
            call.stats().misses++;
        } else {
            call.stats().hits++;
        }
        return entry;
    }

    /** Finds a live key for a command that may change it. */
    public @Nullable Entry write(byte[] key) {
        Slot home = slotOf(key);
        Entry entry = peek(home, key);
        if (entry != null) {
            home.changing(entry);
            used(entry);
        }
        return entry;
    }

    private void used(Entry entry) {
        Caller caller = call.callerOrNull();
        if (caller == null || !caller.options().isNoTouch()) {
            touch(entry);
        }
    }

    /** Marks the key as used, even if the client has requested CLIENT NO-TOUCH. */
    public void touch(Entry entry) {
        call.databases().memory().eviction().used(entry, call.nowMs(), call.random());
    }

    /**
     * Finds a live key, but counts no hit or miss and does not mark the key as used. Removes an expired key if this
     * node is the primary.
     */
    public @Nullable Entry peek(byte[] key) {
        return peek(slotOf(key), key);
    }

    /** Like {@link #peek(byte[])}, but in the given slot, which must be locked. */
    public @Nullable Entry peek(Slot home, byte[] key) {
        byte[] stored = call.stored(key);
        Entry entry = home.find(stored, hashOf(stored));
        if (entry == null || call.mustObey()) {
            return entry;
        }
        if (entry.isExpired(call.expiryTimeMs())) {
            if (maintenance.isAllowed(home) && (maintenance.takeRoom(key.length) || isKeyOfWrite(key))) {
                maintenance.remove(home, entry);
            }
            return null;
        }
        if (entry.earliestPartExpiryMs() < call.expiryTimeMs() && maintenance.isAllowed(home)) {
            return maintenance.removePartsOnce(home, entry) ? entry : null;
        }
        return entry;
    }

    /** The removal of such a key can't wait, because a replay would find it. The request bounds its size. */
    private boolean isKeyOfWrite(byte[] key) {
        return !call.spec().is(Flag.READONLY)
                && (!call.spec().readsUnnamedKeys(call.argumentsWithGap())
                        || call.spec().keysOrNone(call.arguments()).stream()
                                .anyMatch(named -> Arrays.equals(named, key)));
    }

    /** The type of a live key in a locked slot; null if the key is missing. */
    public @Nullable DataType<?> typeOf(Slot home, byte[] key) {
        Entry entry = peek(home, key);
        return entry == null ? null : entry.type();
    }

    /** Like {@link #read}, for a key that must hold a string. */
    public @Nullable StringBytes readString(byte[] key) {
        Entry entry = read(key);
        return entry == null ? null : Entries.bytesOf(entry);
    }

    /**
     * Returns the entry of a string with at least {@code minLength} bytes, or rejects the command. New bytes are zero.
     * The command may write into {@link Entry#string}. After that, or after growth, it must call {@link #changed}.
     *
     * @param present the result of {@link #write}
     */
    public Entry editString(byte[] key, @Nullable Entry present, int minLength) {
        StringBytes old = present == null ? StringValue.EMPTY : Entries.bytesOf(present);
        if (minLength > old.length()) {
            call.memory().requireRoom(StringValue.storedBytes(minLength) - StringValue.storedBytes(old.length()));
        }
        Slot home = slotOf(key);
        if (present == null) {
            return add(
                    home,
                    key,
                    StringValue.padded(old, minLength, home.memory().allocator().chunks()));
        }
        StringEditing.prepare(home, present, minLength);
        return present;
    }

    /** Like {@link #read}, for a key that must hold a collection of the given type. Returns null for a missing key. */
    public <V extends Value> @Nullable V read(byte[] key, Class<V> type) {
        Entry entry = read(key);
        return entry == null ? null : Entries.valueOf(entry, type);
    }

    /** Like {@link #write}, for a key that must hold a collection of the given type. Returns null for a missing key. */
    public <V extends Value> @Nullable Entry write(byte[] key, Class<V> type) {
        Entry entry = write(key);
        if (entry != null) {
            Entries.valueOf(entry, type);
        }
        return entry;
    }

    /**
     * Like {@link #write(byte[], Class)}, but adds a missing key with an empty value. The command must then fill the
     * value and call {@link #changed}. It must check for all possible errors before it calls this method.
     */
    public <V extends Value> Entry writeOrAdd(byte[] key, Class<V> type, Supplier<V> empty) {
        Entry entry = write(key, type);
        return entry == null ? add(slotOf(key), key, empty.get()) : entry;
    }

    // ---- changing keys ----

    /** Sets the value of a key, which can have any type, and removes its expiry. */
    public Entry set(byte[] key, Object value) {
        return overwrite(key, write(key), value, false);
    }

    /** Like {@link #set(byte[], Object)}. {@code present} is the result of {@link #write}. */
    public Entry overwrite(byte[] key, @Nullable Entry present, Object value, boolean keepExpiry) {
        DataType<?> former = present == null ? null : present.type();
        Entry entry = set(key, present, value, keepExpiry);
        events.overwritten(slotOf(key), entry, former);
        return entry;
    }

    /** Like {@link #overwrite}, for a value that follows from the old one, such as a sum. */
    public Entry set(byte[] key, @Nullable Entry present, Object value, boolean keepExpiry) {
        Slot home = slotOf(key);
        Entry entry = present;
        if (entry == null) {
            entry = add(home, key, value);
        } else {
            home.setValue(entry, value);
            if (!keepExpiry && entry.hasExpiry()) {
                home.setExpiry(entry, Entry.NO_EXPIRY);
            }
        }
        written(home, entry);
        return entry;
    }

    /** Adds a missing key to a locked slot. The expiry can be {@link Entry#NO_EXPIRY}. */
    public Entry put(Slot home, byte[] key, Object value, long expireAtMs) {
        Entry entry = add(home, key, value);
        home.setExpiry(entry, expireAtMs);
        written(home, entry);
        return entry;
    }

    private Entry add(Slot home, byte[] key, Object value) {
        byte[] stored = call.stored(key);
        Entry entry = home.add(stored, hashOf(stored), value);
        call.databases().memory().eviction().added(entry, call.nowMs());
        events.publish(EventClass.NEW, "new", home, key);
        return entry;
    }

    /** Sets the expiry of an entry, or removes it with {@link Entry#NO_EXPIRY}. */
    public void expireAt(Entry entry, long atMs) {
        Slot home = slotOf(entry);
        home.setExpiry(entry, atMs);
        written(home, entry);
    }

    /** Deletes a live key and publishes the event. Returns false if the key does not exist. */
    public boolean delete(byte[] key) {
        boolean deleted = remove(slotOf(key), key);
        if (deleted) {
            events.publish(EventClass.GENERIC, "del", key);
        }
        return deleted;
    }

    /**
     * Like {@link #delete(byte[])}, but in the given slot, which must be locked, and without an event.
     *
     * <p>A command that leaves a key without a value must always call this method, even for a missing key. While
     * another node may hold keys that are unknown here, the deletion of a missing key is an effect too. Otherwise a
     * node that comes back could restore an older value.
     */
    public boolean remove(Slot home, byte[] key) {
        byte[] stored = call.stored(key);
        Entry entry = peek(home, key);
        if (entry == null) {
            if (call.isApplying()) {
                home.remove(stored, effects.stamp(home)); // it may be missing because the copy is not complete yet
            } else if (home.deletions().mayOthersHaveMore()) {
                home.remove(stored, effects.stamp(home));
                effects.addDeletion(home, key);
            }
            return false;
        }
        remove(home, stored, entry);
        return true;
    }

    /** Removes an entry that this command has found, without an event. No part of its value expires by that. */
    public void remove(Entry entry) {
        remove(slotOf(entry), entry.key(), entry);
    }

    private void remove(Slot home, byte[] stored, Entry entry) {
        home.remove(entry, effects.stamp(home));
        home.listeners().touched(stored, call.callerOrNull());
        effects.markDirty();
        reclaimLater(home);
    }

    /** Must be called after the value of an entry was changed in place. */
    public void changed(Entry entry) {
        Slot home = slotOf(entry);
        home.changed(entry);
        written(home, entry);
    }

    /** Like {@link #changed(Entry)}, and publishes the event of the change. */
    public void changed(Entry entry, EventClass of, String event) {
        changed(entry);
        events.publish(of, event, entry);
    }

    /**
     * Like {@link #changed(Entry)}, but does not notify clients that watch the key or wait for it. As in Redis, they
     * ignore changes of consumer groups and changes of the encoding.
     */
    public void changedQuietly(Entry entry) {
        Slot home = slotOf(entry);
        home.changed(entry);
        home.setVersion(entry, effects.stamp(home));
        call.databases().memory().eviction().modified(entry, call.nowMs());
        home.listeners().touchedQuietly(entry.key());
        effects.markDirty();
    }

    /**
     * Must be called after elements were removed from the collection of an entry. Deletes the key if the collection is
     * empty.
     *
     * @param event the event of the removal; the event of the key's deletion may follow it
     */
    public void changedOrEmptied(Entry entry, EventClass of, String event) {
        changedOrEmptied(entry, of, event, List.of());
    }

    /** The same for an event that names the changed parts of the value, such as the fields of a hash. */
    public void changedOrEmptied(Entry entry, EventClass of, String event, List<byte[]> subkeys) {
        boolean isEmpty = ((Value) entry.value()).isEmpty();
        if (!isEmpty) {
            changed(entry);
        }
        if (events.isChosen(of)) {
            events.publish(of, event, slotOf(entry), entry, subkeys);
        }
        if (isEmpty) {
            delete(entry.name());
        }
    }

    /** Notifies clients that watch a key, although the command has not changed the value. */
    public void touched(Entry entry) {
        slotOf(entry).listeners().touched(entry, call.callerOrNull());
    }

    /** Lets the clients that wait for a key look at it again. */
    public void wakeWaiting(Entry entry) {
        slotOf(entry).listeners().touchQueue(entry.key());
    }

    /** Sets the version of a changed entry and sends all notifications. The slot already contains the change. */
    private void written(Slot home, Entry entry) {
        home.setVersion(entry, effects.stamp(home));
        call.databases().memory().eviction().modified(entry, call.nowMs());
        home.listeners().touched(entry, call.callerOrNull());
        effects.markDirty();
        reclaimLater(home);
    }

    // ---- for the code that runs commands ----

    /** Called when the next request, transaction or script begins. */
    void begin() {
        slot = null;
        hashedKey = null;
        unreclaimed.clear();
    }

    /** Sets the slot of all keys; null if they may be in several slots. */
    void onlySlot(@Nullable Slot locked) {
        slot = locked;
    }

    void beginCommand() {
        if (!unreclaimed.isEmpty()) {
            reclaim();
        }
    }

    /** Tells the {@link HashTable#hash} of a key that the next command will use. */
    public void hashed(byte[] key, int itsHash) {
        hashedKey = key;
        hash = itsHash;
    }

    @SuppressWarnings("ReferenceEquality")
    private int hashOf(byte[] key) {
        return key == hashedKey ? hash : HashTable.hash(key);
    }

    /** A transaction holds its locks to its end, but must not keep all values that it has replaced. */
    private void reclaim() {
        for (Slot each : unreclaimed) {
            if (each.isLockedByMe()) {
                each.reclaim();
            }
        }
        unreclaimed.clear();
    }

    private void reclaimLater(Slot home) {
        if (home.isWorthReclaiming()
                && (call.isInGroup() || call.mustObey())
                && (unreclaimed.isEmpty() || unreclaimed.getLast() != home)) {
            unreclaimed.add(home);
        }
    }
}
