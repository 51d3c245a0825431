package dev.rondo.server.command;

import dev.rondo.server.commit.Changes;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The context in which a command runs. A command reads its request, the time and randomness only from here
 * ({@link Invocation}), so that a replay gives the same result. Everything else is in one of the parts:
 *
 * <ul>
 *   <li>{@link #keys} reads and changes keys. {@link #servedSlots} does that for commands on all keys.
 *   <li>{@link #memory} checks that there is room before a command allocates much.
 *   <li>{@link #effects} decides what replicas and logs get.
 *   <li>{@link #events} publishes keyspace events.
 * </ul>
 *
 * <p>The other methods begin and commit a call, and let a command reply later. Each thread reuses one instance and its
 * parts for all its commands, so nothing may keep a reference to them.
 */
public final class Call extends Invocation {
    private final CommitPath commitPath;
    private final CommitPath notingClient = this::commit;
    private final Changes changes;
    private final EffectBudget effectBudget = new EffectBudget(this);
    private final Maintenance maintenance = new Maintenance(this, effectBudget);
    private final ServedSlots servedSlots = new ServedSlots(this);
    private final CallKeys keys;
    private final CallMemory memory;
    private final CallEffects effects;
    private final CallEvents events;

    private @Nullable Slot effectSlot;
    private boolean isWrite; // the whole call, also if it changes nothing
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
        this.changes = new Changes(cluster);
        this.memory = new CallMemory(this, databases.memory());
        this.effects = new CallEffects(this, changes, effectBudget);
        this.events = new CallEvents(this, events);
        this.keys = new CallKeys(this, effects, this.events, maintenance);
    }

    // ---- parts ----

    public CallKeys keys() {
        return keys;
    }

    public CallMemory memory() {
        return memory;
    }

    public CallEffects effects() {
        return effects;
    }

    public CallEvents events() {
        return events;
    }

    /** Access to the slots for commands on the whole keyspace. */
    public ServedSlots servedSlots() {
        return servedSlots;
    }

    /** Changes that no client has requested, such as expiry. */
    public Maintenance maintenance() {
        return maintenance;
    }

    // ---- beginning ----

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
        effectSlot = null;
        isWrite = false;
        keys.begin();
        effects.begin();
        maintenance.begin();
    }

    /** Starts the replay of effects that a primary produced. Nothing expires by the clock of this node. */
    public void beginApplying(Slot target, long recordedVersion, ReplyWriter discarded, long recordedNowMs) {
        begin(null, databases().get(target.database()), discarded, recordedNowMs, true);
        locked(target, target);
        effects.useVersion(target, recordedVersion);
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
        late = null;
        effects.beginCommand();
        keys.beginCommand();
    }

    /** Runs a body for the present command, and then releases the memory that it has reserved. */
    public void run(CommandSpec.Body body) {
        try {
            body.run(this);
        } finally {
            memory().release();
        }
    }

    /**
     * Sets the slots that are locked.
     *
     * @param onlySlot the slot of all keys; null if the keys may be in several slots
     * @param first the slot that the effects are assigned to; only a server without a cluster locks further slots
     */
    public void locked(@Nullable Slot onlySlot, Slot first) {
        keys.onlySlot(onlySlot);
        effectSlot = first;
    }

    /** The locked slot that the effects are assigned to. In a replay, they belong to it. */
    public Slot effectSlot() {
        return Objects.requireNonNull(effectSlot);
    }

    @Nullable Slot effectSlotOrNull() {
        return effectSlot;
    }

    // ---- committing ----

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

    /** Notes that a write has found nothing to change in a locked slot. */
    void leftUnchanged(Slot home) {
        commitPath.emptyWrite(home);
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

    @SuppressWarnings("ReferenceEquality")
    private void commit(Effects ofSlot, long atMs) {
        CommandGroup running = group();
        if (running != null && ofSlot.slot().slotReservation() != running) {
            ofSlot.lost();
        }
        stats().changes += ofSlot.size();
        commitPath.commit(ofSlot, atMs);
        Caller caller = callerOrNull();
        if (caller != null) { // last, because it can fail for lack of memory
            caller.wrote(ofSlot.slot().index());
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
            effects.abort();
            throw e;
        } finally {
            if (!isInGroup()) { // a transaction or script commits at its end
                commit();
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
}
