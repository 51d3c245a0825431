package dev.rondo.server.command;

import dev.rondo.server.commit.Changes;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.StringType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StringEditing;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.memory.MemoryReservations;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The context in which a command runs. It gives access to the request ({@link Invocation}) and to the keys of locked
 * slots, and it collects the effects of the command. A command reads time and randomness only from here, so that a
 * replay gives the same result. Each thread reuses one instance for all its commands, so nothing may keep a reference
 * to it.
 *
 * <p>Every change of a key must go through {@link #changed} or another method of this class. These methods do the
 * following:
 *
 * <ul>
 *   <li>They set the version of the entry.
 *   <li>They notify clients that watch the key.
 *   <li>They mark the command for propagation.
 * </ul>
 *
 * <p>A command that has changed data is propagated as the client sent it, unless the command named other effects with
 * {@link #propagate}.
 *
 * <p>Commands know keys by their names. This class adds the selected database, to keys and to effects.
 *
 * <p>The class is long because commands must have no other way to change a key.
 */
public final class Call extends Invocation {
    private final CommitPath commitPath;
    private final KeyspaceEvents events;
    private final Changes changes;
    private final MemoryReservation growth;
    private final MemoryReservation working;
    private final CommitPath notingClient = this::commit;
    private final EffectBudget effectBudget = new EffectBudget(this);
    private final Maintenance maintenance = new Maintenance(this, effectBudget);
    private final ServedSlots servedSlots = new ServedSlots(this);
    private final List<Slot> unreclaimed = new ArrayList<>(); // where the last command has left records to free

    private @Nullable Slot slot;
    private @Nullable Slot effectSlot;
    private byte @Nullable [] hashedKey;
    private int hash; // of hashedKey
    private boolean dirty;
    private boolean isWrite; // the whole call, also if it changes nothing

    private boolean explicitEffects;
    private @Nullable Slot versionSlot;
    private long version;
    private long scriptEffectBytes;
    private @Nullable Consumer<KeyWait> blocker;
    private @Nullable DeferredCommand late;

    /** Creates a call for commands that no client sends. For these, cluster mode makes no difference. */
    public Call(
            Databases databases,
            CommitPath commitPath,
            CommandStats.Shard stats,
            RandomGenerator random,
            KeyspaceEvents events) {
        this(databases, commitPath, stats, random, events, false);
    }

    public Call(
            Databases databases,
            CommitPath commitPath,
            CommandStats.Shard stats,
            RandomGenerator random,
            KeyspaceEvents events,
            boolean cluster) {
        super(databases, stats, random, cluster);
        this.commitPath = commitPath;
        this.events = events;
        this.changes = new Changes(cluster);
        MemoryReservations memory = databases.memory().reservations();
        this.growth = new MemoryReservation(memory::tryReserveGrowth, memory::releaseGrowth);
        this.working = new MemoryReservation(memory::tryReserve, memory::release);
    }

    /** Sets the function that blocks clients. Without it, commands never block. */
    public void blocker(Consumer<KeyWait> newBlocker) {
        blocker = newBlocker;
    }

    /** Starts a command, or a transaction of several commands. */
    public void begin(@Nullable Caller newCaller, Keyspace newKeyspace, ReplyWriter newReply, long newNowMs) {
        begin(newCaller, newKeyspace, newReply, newNowMs, false);
    }

    private void begin(
            @Nullable Caller newCaller, Keyspace newKeyspace, ReplyWriter newReply, long newNowMs, boolean isReplay) {
        askedBy(newCaller, newKeyspace, newReply, newNowMs, isReplay);
        slot = null;
        hashedKey = null;
        effectSlot = null;
        versionSlot = null;
        isWrite = false;
        scriptEffectBytes = 0;
        changes.clear();
        effectBudget.clear();
        unreclaimed.clear();
        maintenance.begin();
    }

    /** Starts the replay of effects that a primary produced. Nothing expires by the clock of this node. */
    public void beginApplying(Slot target, long recordedVersion, ReplyWriter discarded, long recordedNowMs) {
        begin(null, databases().get(target.database()), discarded, recordedNowMs, true);
        slot = target;
        effectSlot = target;
        versionSlot = target;
        version = recordedVersion;
    }

    /**
     * Starts the replay of a log of a server without a cluster.
     *
     * @param first the first of the slots that are locked for the command
     */
    public void beginLoading(Keyspace target, Slot first, ReplyWriter discarded, long atMs) {
        begin(null, target, discarded, atMs, true);
        effectSlot = first;
    }

    /**
     * Starts a transaction of the server that REPLICAOF has named. It has effects and events like that of a client. But
     * as in a replay, nothing expires. Only the limits for large effects can refuse it.
     */
    public void beginFromSource(Slot first, ReplyWriter discarded, long atMs) {
        begin(null, databases().get(first.database()), discarded, atMs, false);
        sentBySource();
        effectSlot = first;
    }

    /** Starts the next command of this call. The entries of the last one may end. */
    @Override
    public void command(CommandSpec newSpec, byte[][] newArguments) {
        super.command(newSpec, newArguments);
        isWrite |= newSpec.is(Flag.WRITE);
        dirty = false;
        explicitEffects = false;
        late = null;
        effectBudget.beginCommand();
        if (!unreclaimed.isEmpty()) {
            reclaim();
        }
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
                && (isInGroup() || mustObey())
                && (unreclaimed.isEmpty() || unreclaimed.get(unreclaimed.size() - 1) != home)) {
            unreclaimed.add(home);
        }
    }

    /** Tells the {@link HashTable#hash} of a key that the next command will use. */
    public void hashed(byte[] key, int itsHash) {
        hashedKey = key;
        hash = itsHash;
    }

    private int hashOf(byte[] key) {
        return key == hashedKey ? hash : HashTable.hash(key);
    }

    /**
     * Sets the slots that are locked.
     *
     * @param onlySlot the slot of all keys; null if the keys may be in several slots
     * @param first the slot that the effects are assigned to; only a server without a cluster locks further slots
     */
    public void locked(@Nullable Slot onlySlot, Slot first) {
        slot = onlySlot;
        effectSlot = first;
    }

    /**
     * Rejects the command unless this node and its replicas have room for {@code bytes} more of data. A command that
     * can store much more than its arguments must call this before it allocates or changes anything. Calls add up. A
     * replay is never rejected, because the primary has already accepted the write.
     */
    public void requireRoom(long bytes) {
        if (!mustObey()) {
            growth.add(bytes);
        }
    }

    /** Rejects the command if one value would exceed the node's limit. A cache would evict all its keys for it. */
    public void requireFit(long valueBytes) {
        if (!mustObey() && !databases().memory().policy().mayStoreValue(valueBytes)) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** As {@link #requireRoom}, for memory that the command needs only while it runs, and only on this node. */
    public void requireWorkingRoom(long bytes) {
        if (!mustObey()) {
            working.add(bytes);
        }
    }

    /** Requires room for one more member of a result. A command that writes is taken to store its result. */
    public void requireRoomFor(byte[] member) {
        if (spec().is(Flag.WRITE)) {
            requireRoom(ObjectSize.MEMBER_BYTES + member.length);
        } else {
            requireWorkingRoom(ObjectSize.MEMBER_BYTES); // large members are shared with their source
        }
    }

    /** For a command that keeps the values of any number of keys. {@link Entry#value} copies a packed one. */
    public void requireRoomToKeep(Entry entry) {
        if (entry.unpacked() == null) {
            requireWorkingRoom(Footprint.of(entry));
        }
    }

    /** Serializes a value, or rejects the command if there is no room for the payload and for its buffer. */
    public byte[] dump(Entry entry) {
        requireWorkingRoom(2 * Footprint.of(entry));
        return DumpPayload.of(entry.value());
    }

    /** Rejects the command unless there is room to copy so many bytes of its arguments into a slot. */
    public void requireRoomToCopy(long bytes) {
        if (bytes <= MemoryBudget.UNRESERVED_BYTES || mustObey()) {
            return;
        }
        if (!databases().memory().policy().mayCopy(bytes)) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
        working.add(bytes);
    }

    /**
     * Rejects the command unless the log has room for more effects. A command with several effects, or with one that
     * can be larger than its request, must call this before it changes anything. Calls add up.
     *
     * @param effects the most effects beyond the first one. Each may have the key, and some words and numbers
     * @param bytes the size of all further arguments, except for one copy of those in the request
     */
    public void requireEffectRoom(byte[] key, long effects, long bytes) {
        requireEffectRoom(effects, effects * (key.length + EffectBudget.WORDS_BYTES) + bytes);
    }

    /** The same if {@code bytes} has everything that the effects add to the request. */
    public void requireEffectRoom(long effects, long bytes) {
        assert !dirty : "a refusal would come after a change";
        if (!isApplying()) {
            effectBudget.require(effects, bytes);
        }
    }

    /** Called before each command. A transaction or script passes the gates only once, but can write without end. */
    public void requireRoomInGroup() {
        if (!isInGroup() || !spec().is(Flag.WRITE)) {
            return;
        }
        requireEffectRoom(0, 0);
        MemoryPolicy memory = databases().memory().policy();
        // The effects of a script stay on the heap until it ends, and are then encoded.
        boolean hasTooManyEffects = !memory.mayCopy(scriptEffectBytes);
        if (hasTooManyEffects || spec().is(Flag.DENYOOM) && !memory.mayGrowBy(Effects.sizeBytes(arguments()))) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Must be called after each command. What it has stored counts as data by then. */
    public void releaseRoom() {
        growth.release();
        working.release();
    }

    /**
     * Rejects the command if its reply had no room. A command that removes what it replies calls this between the two
     * steps. A transaction goes on, because its client may get no reply that shows the refusal.
     */
    public void requireWholeReply() {
        if (reply().isCut() && (isInScript() || !isInGroup())) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    /** Called after a command. Replaces a reply that had no room with an error that tells whether anything changed. */
    public void replaceCutReply(CommandSpec command, int start) {
        if (reply().isCut()) {
            boolean isUnchanged = command.is(Flag.READONLY) || command.is(Flag.WRITE) && !dirty;
            reply().replaceIfCut(start, isUnchanged ? Errors.OUT_OF_MEMORY : Errors.REPLY_TOO_LARGE);
        }
    }

    /**
     * Called after a command. If the command has changed data and named no effects, the command itself becomes the
     * effect.
     */
    public void collectEffects() {
        assert effectBudget.isKept() : spec().fullName() + " has not announced its effects: see requireEffectRoom";
        if (dirty && isInScript()) {
            scriptEffectBytes += ObjectSize.ofArrays(arguments());
        }
        if (dirty && !explicitEffects && !isApplying()) {
            if (isInGroup()) {
                effectBudget.count(arguments());
            }
            changes.of(Objects.requireNonNull(effectSlot))
                    .add(
                            0,
                            DatabaseEffects.of(prefix(), arguments()),
                            keyspace().database());
        }
    }

    /**
     * Called when a fault has aborted the command. Nobody knows what the command has changed, so the nodes with copies
     * of its slots will compare their copies.
     */
    public void abortChanges() {
        if (effectSlot != null && !spec().is(Flag.READONLY)) {
            changes.of(effectSlot);
        }
        boolean namesItsKeys =
                effectSlot != null && callerOrNull() != null && spec().is(Flag.WRITE) && spec().hasKeys();
        changes.incomplete(namesItsKeys ? arguments() : null);
    }

    /**
     * Called before a locked slot changes. {@link #abortChanges} then includes the slot, even if the command only
     * reads.
     */
    void changing(Slot home) {
        changes.of(home);
    }

    /** Adds an effect that is not part of the client's command. It keeps the version of the entry. */
    void addMaintenance(Slot home, Entry entry, byte[]... command) {
        effectBudget.count(command);
        changes.of(home).add(entry.version(), DatabaseEffects.of(entry.prefix(), command), home.database());
    }

    /** Notes that the reply depends on the keys of all slots. */
    public void seenAll() {
        seenRange(0, KeySlot.SLOTS - 1);
    }

    /** Notes that the reply depends on the keys of some slots, also on the absence of keys. No lock is necessary. */
    public void seenRange(int firstSlot, int lastSlot) {
        commitPath.readRange(firstSlot, lastSlot);
    }

    /** Notes that the reply shows something of a locked slot. */
    public void seen(Slot home) {
        commitPath.read(home);
    }

    /** Lets the call count as a write, even if it runs no write command. */
    public void markAsWrite() {
        isWrite = true;
    }

    /** Notes that a slot was taken from the present script. What the script has read there may never be committed. */
    public void lost(Slot home) {
        commitPath.lost(home);
    }

    /** Passes the collected effects to the commit path. The affected slots must still be locked. */
    public void commit() {
        if (!changes.isEmpty()) {
            changes.commit(notingClient, nowMs());
            effectBudget.clear();
        } else if (effectSlot != null && isWrite) {
            commitPath.emptyWrite(effectSlot);
        } else if (effectSlot != null) {
            commitPath.read(effectSlot);
        }
    }

    private void commit(Effects effects, long atMs) {
        CommandGroup running = group();
        if (running != null && effects.slot().slotReservation() != running) {
            effects.lost();
        }
        stats().changes += effects.size();
        commitPath.commit(effects, atMs);
        Caller caller = callerOrNull();
        if (caller != null) { // last, because it can fail for lack of memory
            caller.wrote(effects.slot().index());
        }
    }

    /**
     * Runs a change and commits its effects, even if a fault aborts the change. The affected slots must stay locked
     * until this method returns.
     */
    public <T> T commitAfter(Supplier<T> change) {
        try {
            return change.get();
        } catch (CommandException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            abortChanges();
            throw e;
        } finally {
            if (!isInGroup()) { // a transaction or script commits at its end
                commit();
            }
        }
    }

    /** Access to the slots for commands on the whole keyspace. */
    public ServedSlots servedSlots() {
        return servedSlots;
    }

    /** Swaps the keys of two slots. Both must be locked and must have passed {@link ServedSlots#checkVacant}. */
    public void swap(Slot one, Slot other) {
        servedSlots.keep(one);
        servedSlots.keep(other);
        one.swap(other);
        dirty = true;
    }

    /**
     * Removes every key of a locked slot. The command must call {@link #flushed} at its end to notify clients that
     * cache keys.
     */
    public void clear(Slot each) {
        each.flush(stamp(each), !isApplying());
        dirty = true;
    }

    /** Like {@link #clear}, in a sharded cluster and with the effect: for all databases, or for the selected one. */
    public void flush(Slot each, boolean allDatabases) {
        if (allDatabases) {
            clear(each);
        } else {
            SelectiveRemoval.flush(each, prefix(), stamp(each), true);
            dirty = true;
        }
        explicitEffects = true;
        changes.of(each).add(allDatabases ? DatabaseEffects.flushAll() : DatabaseEffects.flush(prefix()));
    }

    /** Notifies clients that cache keys that every key is gone. */
    public void flushed() {
        if (!isApplying()) {
            databases().tracking().flushed(callerOrNull());
        }
    }

    /** The slot that the replayed effects belong to. */
    public Slot appliedSlot() {
        return Objects.requireNonNull(effectSlot);
    }

    /** The slot of {@code key}. It must be locked. */
    public Slot slotOf(byte[] key) {
        assert isSlotOfKeyspace();
        return slot != null ? slot : keyspace().slotOf(key);
    }

    /** The slot of an entry. It must be locked. */
    public Slot slotOf(Entry entry) {
        assert isSlotOfKeyspace();
        return slot != null ? slot : keyspace().slotOf(entry.name());
    }

    /** If this is false, a command changes one database, and its effect names another one. */
    private boolean isSlotOfKeyspace() {
        return slot == null || slot.database() == keyspace().database();
    }

    // ---- keys ----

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
            event(EventClass.KEY_MISS, "keymiss", key);
        }
        return entry;
    }

    /** Like {@link #readUntouched}, but publishes no event for a miss. For commands that ask about the entry. */
    public @Nullable Entry inspect(byte[] key) {
        Entry entry = peek(key);
        if (entry == null) {
            stats().misses++;
        } else {
            stats().hits++;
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
        Caller caller = callerOrNull();
        if (caller == null || !caller.isNoTouch()) {
            touch(entry);
        }
    }

    /** Marks the key as used, even if the client has requested CLIENT NO-TOUCH. */
    public void touch(Entry entry) {
        databases().memory().eviction().used(entry, nowMs(), random());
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
        byte[] stored = stored(key);
        Entry entry = home.find(stored, hashOf(stored));
        if (entry == null || mustObey()) {
            return entry;
        }
        if (entry.isExpired(expiryTimeMs())) {
            if (mayMaintain(home) && (maintenance.takeRoom(key.length) || isKeyOfWrite(key))) {
                maintenance.remove(home, entry);
            }
            return null;
        }
        if (entry.earliestPartExpiryMs() < expiryTimeMs() && mayMaintain(home)) {
            return maintenance.removePartsOnce(home, entry) ? entry : null;
        }
        return entry;
    }

    /** The removal of such a key can't wait, because a replay would find it. The request bounds its size. */
    private boolean isKeyOfWrite(byte[] key) {
        return !spec().is(Flag.READONLY)
                && (!spec().readsUnnamedKeys(arguments())
                        || spec().keysOrNone(arguments()).stream().anyMatch(named -> Arrays.equals(named, key)));
    }

    /**
     * Whether this node makes the changes of {@link #maintenance} in a slot. A replica gets them as effects. A write
     * makes them even if its term has just ended, or it would add a second entry beside an expired one.
     */
    public boolean mayMaintain(Slot home) {
        return home.isPrimary() && (!databases().keepsExpired() || spec().is(Flag.WRITE));
    }

    /** Changes that no client has requested, such as expiry. */
    public Maintenance maintenance() {
        return maintenance;
    }

    /** The type of a live key in a locked slot; null if the key is missing. */
    public @Nullable DataType<?> typeOf(Slot home, byte[] key) {
        Entry entry = peek(home, key);
        return entry == null ? null : entry.type();
    }

    /** Like {@link #read}, for a key that must hold a string. */
    public @Nullable StringBytes readString(byte[] key) {
        Entry entry = read(key);
        return entry == null ? null : bytesOf(entry);
    }

    /** The {@linkplain Entry#string bytes} of the entry's value, which must be a string. */
    public static StringBytes bytesOf(Entry entry) {
        if (entry.type() != StringType.STRING) {
            throw CommandException.wrongType();
        }
        return entry.string();
    }

    /**
     * Returns the entry of a string with at least {@code minLength} bytes, or rejects the command. New bytes are zero.
     * The command may write into {@link Entry#string}. After that, or after growth, it must call {@link #changed}.
     *
     * @param present the result of {@link #write}
     */
    public Entry editString(byte[] key, @Nullable Entry present, int minLength) {
        StringBytes old = present == null ? StringValue.EMPTY : bytesOf(present);
        if (minLength > old.length()) {
            requireRoom(StringValue.storedBytes(minLength) - StringValue.storedBytes(old.length()));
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

    /** The entry's value, which must be a string. */
    public static Object stringOf(Entry entry) {
        if (entry.type() != StringType.STRING) {
            throw CommandException.wrongType();
        }
        return entry.value();
    }

    /** Like {@link #read}, for a key that must hold a collection of the given type. Returns null for a missing key. */
    public <V extends Value> @Nullable V read(byte[] key, Class<V> type) {
        Entry entry = read(key);
        return entry == null ? null : valueOf(entry, type);
    }

    /** Like {@link #write}, for a key that must hold a collection of the given type. Returns null for a missing key. */
    public <V extends Value> @Nullable Entry write(byte[] key, Class<V> type) {
        Entry entry = write(key);
        if (entry != null) {
            valueOf(entry, type);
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

    /** The entry's value, which must have the given type. */
    public static <V extends Value> V valueOf(Entry entry, Class<V> type) {
        Object value = entry.value();
        if (!type.isInstance(value)) {
            throw CommandException.wrongType();
        }
        return type.cast(value);
    }

    /** Maximum sizes up to which collections use their compact encodings. */
    public Limits limits() {
        return databases().limits();
    }

    /** Sets the value of a key, which can have any type, and removes its expiry. */
    public Entry set(byte[] key, Object value) {
        return overwrite(key, write(key), value, false);
    }

    /** Like {@link #set(byte[], Object)}. {@code present} is the result of {@link #write}. */
    public Entry overwrite(byte[] key, @Nullable Entry present, Object value, boolean keepExpiry) {
        DataType<?> former = present == null ? null : present.type();
        Entry entry = set(key, present, value, keepExpiry);
        overwritten(slotOf(key), entry, former);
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
        byte[] stored = stored(key);
        Entry entry = home.add(stored, hashOf(stored), value);
        databases().memory().eviction().added(entry, nowMs());
        event(EventClass.NEW, "new", home, key);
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
            event(EventClass.GENERIC, "del", key);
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
        byte[] stored = stored(key);
        Entry entry = peek(home, key);
        if (entry == null) {
            if (isApplying()) {
                home.remove(stored, stamp(home)); // it may be missing because the copy is not complete yet
            } else if (home.deletions().mayOthersHaveMore()) {
                home.remove(stored, stamp(home));
                byte[][] effect = DatabaseEffects.of(prefix(), KeyExpiry.DEL, key);
                effectBudget.count(effect);
                changes.of(home).add(0, effect, home.database());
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
        home.remove(entry, stamp(home));
        home.listeners().touched(stored, callerOrNull());
        dirty = true;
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
        event(of, event, entry);
    }

    /**
     * Like {@link #changed(Entry)}, but does not notify clients that watch the key or wait for it. As in Redis, they
     * ignore changes of consumer groups and changes of the encoding.
     */
    public void changedQuietly(Entry entry) {
        Slot home = slotOf(entry);
        home.changed(entry);
        home.setVersion(entry, stamp(home));
        databases().memory().eviction().modified(entry, nowMs());
        home.listeners().touchedQuietly(entry.key());
        dirty = true;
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
            event(of, event, slotOf(entry), entry, subkeys);
        }
        if (isEmpty) {
            delete(entry.name());
        }
    }

    /** Notifies clients that watch a key, although the command has not changed the value. */
    public void touched(Entry entry) {
        slotOf(entry).listeners().touched(entry, callerOrNull());
    }

    /** Lets the clients that wait for a key look at it again. */
    public void wakeWaiting(Entry entry) {
        slotOf(entry).listeners().touchQueue(entry.key());
    }

    /** Sets the version of a changed entry and sends all notifications. The slot already contains the change. */
    private void written(Slot home, Entry entry) {
        home.setVersion(entry, stamp(home));
        databases().memory().eviction().modified(entry, nowMs());
        home.listeners().touched(entry, callerOrNull());
        dirty = true;
        reclaimLater(home);
    }

    /** The version of everything that this call writes to the slot. */
    long stamp(Slot home) {
        if (versionSlot != home) {
            versionSlot = home;
            version = changes.stamp(home, nowMs());
        }
        return version;
    }

    // ---- events ----

    /** Publishes a keyspace event. Must be called after the change. */
    public void event(EventClass of, String event, byte[] key) {
        if (events.isChosen(of)) {
            event(of, event, slotOf(key), key);
        }
    }

    /** Like {@link #event(EventClass, String, byte[])}, for the key of an entry. */
    public void event(EventClass of, String event, Entry entry) {
        if (events.isChosen(of)) {
            event(of, event, slotOf(entry), entry);
        }
    }

    /** Like {@link #event(EventClass, String, byte[])}, for a key of the given slot. Replays publish no events. */
    private void event(EventClass of, String event, Slot home, byte[] key) {
        if (events.isChosen(of) && !isApplying()) {
            events.publish(event, home.database() + prefix(), key, List.of());
        }
    }

    /** The same for an entry of any database. */
    public void event(EventClass of, String event, Slot home, Entry entry) {
        event(of, event, home, entry, List.of());
    }

    void event(EventClass of, String event, Slot home, Entry entry, List<byte[]> subkeys) {
        if (events.isChosen(of) && !isApplying()) {
            events.publish(event, home.database() + entry.prefix(), entry.name(), subkeys);
        }
    }

    /** Publishes that an entry has replaced a value of the type {@code former}; nothing if that is null. */
    public void overwritten(Slot home, Entry entry, @Nullable DataType<?> former) {
        if (former != null) {
            event(EventClass.OVERWRITTEN, "overwritten", home, entry);
            if (former != entry.type()) {
                event(EventClass.TYPE_CHANGED, "type_changed", home, entry);
            }
        }
    }

    // ---- waiting ----

    /** Declares that the command replies later, through the returned object. The caller must suspend the client. */
    public DeferredCommand deferReply() {
        DeferredCommand command = new DeferredCommand(caller(), spec(), arguments());
        late = command;
        return command;
    }

    /** The object that {@link #deferReply} has returned; null if the command replies at once. */
    public @Nullable DeferredCommand late() {
        return late;
    }

    /** Blocks the client until one of the keys is ready. If the command must not block, the wait gives up at once. */
    public void await(KeyWait wait) {
        if (blocker == null || !mayWait()) {
            wait.giveUp().accept(reply());
        } else {
            blocker.accept(wait);
        }
    }

    // ---- effects ----

    /** Whether the command has changed anything. */
    public boolean isDirty() {
        return dirty;
    }

    /** Adds an effect, which is propagated instead of the client's command. Every replay must give the same result. */
    public void propagate(byte[]... command) {
        propagate(Objects.requireNonNull(effectSlot), keyspace().database(), command);
    }

    /** Like {@link #propagate(byte[]...)}, for a change of the given slot, which must be locked. */
    public void propagate(Slot home, byte[]... command) {
        propagate(home, home.database(), command);
    }

    private void propagate(Slot home, int database, byte[]... command) {
        explicitEffects = true;
        if (!isApplying()) {
            effectBudget.countOwn(command);
            changes.of(home).add(0, DatabaseEffects.of(prefix(), command), database);
        }
    }

    /** Declares that the changes of the command need not be propagated. */
    public void propagateNothing() {
        explicitEffects = true;
    }
}
