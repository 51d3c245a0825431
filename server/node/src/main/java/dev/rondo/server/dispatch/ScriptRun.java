package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Waits;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandGroup;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.SlotParkedException;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.GroupRole;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.keyspace.Waitlist;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.scripting.Interpreter;
import dev.rondo.server.scripting.ScriptException;
import dev.rondo.server.scripting.ScriptHost;
import dev.rondo.server.scripting.ScriptMovesException;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A running request with scripts. It occupies every slot that it touches until it ends, so that no other request sees a
 * partial result. It locks a slot only during a command. Confined to the runner's thread, except for the methods of
 * {@link SlotReservation}, {@link #kill}, {@link #abort} and {@link #look}.
 */
public final class ScriptRun implements CommandGroup, ScriptHost {
    /** Maximum time for which a script waits for a slot. */
    private static final long MAX_WAIT_MS = 5000;

    /** So many times, a script waits for a transaction before it begins to occupy all slots. */
    private static final int MAX_YIELDS = 100;

    private static final String NOT_HERE = "Script attempted to access a non local key in a cluster node";
    private static final String NOT_NAMED =
            "Script with keys in several slots attempted to access a key that its request does not name";
    private static final String WITH_SEVERAL_SLOTS =
            "This Redis command is not allowed from a script with keys in several slots";
    private static final String ONE_NODE =
            "This command would reach only one node from a script. Send it to the gateway directly";
    private static final String OTHER_SLOT = "Script attempted to access keys that do not hash to the same slot";
    private static final String STRAY_WRITE =
            OTHER_SLOT + ". In commit mode raft, a write can't depend on a slot that is not reserved";
    /** Not TRYAGAIN, because many clients would repeat a script that has already written. */
    private static final String TAKEN =
            "-BUSY another script keeps a slot that this one needs, or the slot changes its primary";

    private static final String CHANGED =
            "TRYAGAIN the primary has changed a slot that this script has read from a replica";

    private final NodeRuntime runtime;
    private final ScriptRunner runner;
    private final ScriptRequest request;
    private final LongSupplier thresholdMs;
    private final GroupRole role; // at the start, so that a failover refuses no write in the middle of the script

    private final long startedAtNs;
    private final ReservedSlots kept = new ReservedSlots(this);
    private final SlotLocks locks = new SlotLocks();
    private @Nullable Slot home; // in a cluster, the first slot with keys that the script has touched
    private boolean isLocal = true; // the script has touched no other slot
    private boolean hasStrayed;
    private int yields;
    private @Nullable Keyspace keptWhole; // the last one of which the script has occupied all slots
    private volatile @Nullable Slot awaited;
    private boolean inScript;
    private boolean readOnly;
    private boolean mayGrow;
    private boolean mayCrossSlots;
    private boolean hasLeft;
    private long writtenBytes; // other threads may see an old value
    private boolean wrote; // guarded by this
    private volatile boolean killed; // written only under the monitor of this
    private volatile boolean aborted;
    private volatile Runnable look = () -> {}; // makes the interpreter check whether the script is killed
    private final Waitlist waiting = new Waitlist();

    ScriptRun(NodeRuntime runtime, ScriptRunner runner, ScriptRequest request, LongSupplier thresholdMs) {
        this.runtime = runtime;
        this.startedAtNs = runtime.nanoTime();
        this.runner = runner;
        this.request = request;
        this.thresholdMs = thresholdMs;
        this.role = runner.groupRole();
    }

    /** Returns the script run that the present command of a call belongs to. */
    public static ScriptRun of(Call call) {
        return (ScriptRun) Objects.requireNonNull(call.group());
    }

    // ---- for other threads ----

    public ScriptRequest request() {
        return request;
    }

    /** Digest of the script, or name of the function. */
    public String name() {
        return request.arguments().length > 1
                ? Ascii.string(request.arguments()[1])
                : request.spec().fullName();
    }

    /** Approximate bytes of the effects that wait for the end of the script. */
    long writtenBytes() {
        return writtenBytes;
    }

    boolean isFunction() {
        return request.runsOn() == CommandSpec.RunsOn.FUNCTIONS;
    }

    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(runtime.nanoTime() - startedAtNs);
    }

    /** Ends the script at its next check. Returns false if it has begun to write; then it must run to its end. */
    synchronized boolean kill() {
        killed |= !wrote;
        look.run();
        return killed;
    }

    /** Ends the script because the node stops. None of its effects are committed. */
    synchronized void abort() {
        aborted = true;
        killed = true;
        look.run();
    }

    /** Ends the script even if it has written. Only for a node that will roll these writes back. */
    synchronized void killOnReplica() {
        killed = true;
        look.run();
    }

    boolean isAborted() {
        return aborted;
    }

    /** Whether the script was aborted after it had begun to change the keys of this node. */
    synchronized boolean isHalfDone() {
        return aborted && wrote && !request.isOnCopies();
    }

    private synchronized boolean beginWrite() {
        wrote |= !killed;
        return !killed;
    }

    @Override
    public void begins(Runnable newLook) {
        look = newLook;
        if (killed) {
            newLook.run();
        }
    }

    /** Makes the interpreter check soon whether the script must end or leave its thread. */
    void look() {
        look.run();
    }

    @Override
    public boolean isKilled() {
        return killed;
    }

    @Override
    public boolean isOverdue() {
        long most = thresholdMs.getAsLong();
        return most > 0 && elapsedMs() >= most;
    }

    @Override
    public String busyError() {
        return Errors.busy(isFunction());
    }

    @Override
    public void hurry() {
        kill();
    }

    @Override
    public void await(Runnable retry) {
        waiting.add(retry);
    }

    @Override
    public void forget(Runnable retry) {
        waiting.remove(retry);
    }

    @Override
    public void releaseWaiting() {
        waiting.release();
    }

    // ---- occupied slots ----

    /** Sets the slot of the keys that the request names, for the checks in a cluster. */
    void home(Slot slot) {
        home = slot;
    }

    /** {@link System#nanoTime} at the start. */
    long startedAtNs() {
        return startedAtNs;
    }

    /** Whether the script has touched other slots than those of the keys that its request names. */
    boolean hasStrayed() {
        return hasStrayed;
    }

    /** Whether the script has occupied all slots of a database. */
    boolean keepsAll() {
        return keptWhole != null;
    }

    /** Whether the script has touched keys in at most one slot. */
    boolean isLocal() {
        return isLocal;
    }

    /**
     * Occupies a locked slot until the script ends.
     *
     * @throws CommandException if the slot was taken from the script, because its contents have changed
     */
    @Override
    public void keep(Slot slot) {
        if (!kept.keep(slot)) {
            throw new CommandException(CHANGED);
        }
    }

    /** The slots that the script has occupied. */
    ReservedSlots kept() {
        return kept;
    }

    /**
     * Unlocks all slots that the script has occupied, and frees those that were not taken from it. A script that is
     * {@linkplain #isHalfDone half done} never frees them, so that no file and no replica gets its changes.
     */
    void leave() {
        hasLeft = true;
        if (!isHalfDone()) {
            kept.release();
        }
        kept.unlock();
    }

    /** Frees the slots if that is not done yet, and retries the requests that wait for them. */
    void end() {
        if (!hasLeft) {
            kept.lock();
            leave();
        }
        waiting.end();
    }

    // ---- commands of scripts ----

    public ScriptRunner runner() {
        return runner;
    }

    /** Called before the commands of a script. */
    void beginScript(boolean mustNotWrite, boolean mayUseMoreMemory, boolean mayUseOtherSlots) {
        inScript = true;
        mayCrossSlots = mayUseOtherSlots;
        readOnly = mustNotWrite;
        mayGrow = mayUseMoreMemory;
    }

    void endScript() {
        inScript = false;
    }

    @Override
    public long freeBytes() {
        return runner.memory().policy().maxScriptBytes();
    }

    @Override
    public boolean isInScript() {
        return inScript;
    }

    @Override
    public boolean mayRun(byte[][] request) throws ScriptException {
        byte[][] command = runner.table().renamed().fromClient(request);
        CommandSpec spec = find(command);
        if (spec == null) {
            throw new ScriptException("Invalid command passed to redis.acl_check_cmd()");
        }
        if (!spec.acceptsArity(command.length)) {
            throw new ScriptException("Wrong number of args for redis.acl_check_cmd()");
        }
        return runner.mayRun(spec, command);
    }

    private @Nullable CommandSpec find(byte[][] command) {
        CommandSpec found = runner.table().find(command[0]);
        return found != null && found.isContainer() && command.length > 1 ? found.subcommand(command[1]) : found;
    }

    @Override
    public @Nullable String call(byte[][] request, ReplyWriter reply) {
        byte[][] command = runner.table().renamed().fromClient(request);
        reply.budget(runner.memory().reservations());
        CommandSpec spec = find(command);
        String refusal = refusal(spec, command);
        if (spec != null && refusal == null) {
            refusal = run(spec, command, reply);
        }
        if (refusal != null) {
            runner.refused(spec, refusal);
        }
        return refusal;
    }

    private @Nullable String refusal(@Nullable CommandSpec spec, byte[][] command) {
        if (spec == null) {
            return "Unknown Redis command called from script";
        }
        if (!spec.acceptsArity(command.length)) {
            return "Wrong number of args calling Redis command from script";
        }
        if (spec.is(Flag.NOSCRIPT)) {
            return "This Redis command is not allowed from script";
        }
        if (request.isOnCopies() && spec.isWholeKeyspace()) {
            return WITH_SEVERAL_SLOTS;
        }
        if (request.client().usesGateway() && !answersForCluster(spec, command)) {
            return spec.routing().error().isEmpty()
                    ? ONE_NODE
                    : "-" + spec.routing().error();
        }
        if (spec.writesWholeKeyspace()
                && request.client().transaction().isWatching()
                && request.client().isInTransaction()
                && !runner.allowsStrayWrites()) {
            return STRAY_WRITE;
        }
        if (spec.writesWholeKeyspace()
                && home != null
                && request.client().fence().isUp()) {
            return NOT_HERE; // the gates have checked only the slot that the request names
        }
        String forbidden = runner.refusal(spec, command);
        if (forbidden != null) {
            return forbidden;
        }
        if (readOnly && (spec.is(Flag.WRITE) || spec.is(Flag.MAY_REPLICATE))) {
            return "Write commands are not allowed from read-only scripts.";
        }
        if (request.client().isAtReplicaPort() && spec.is(Flag.WRITE)) {
            return "-" + Errors.READ_ONLY_REPLICA;
        }
        String unable = spec.is(Flag.WRITE) ? runner.refusalOfStorage() : null;
        if (unable != null) {
            return "-" + unable;
        }
        if (!runner.mayFlush(spec, command)) {
            return "-" + Errors.NOT_ENOUGH_REPLICAS;
        }
        if (spec.is(Flag.DENYOOM) && (!mayGrow || !runner.memory().policy().mayScriptsGrow())) {
            return "-" + Errors.OUT_OF_MEMORY;
        }
        mayGrow |= spec.is(Flag.WRITE); // a script that has begun to write may finish
        return null;
    }

    /**
     * Whether this node alone gives the reply that the whole cluster would give. That includes a search for the other
     * keys with the script's hash tag.
     */
    private boolean answersForCluster(CommandSpec spec, byte[][] command) {
        return spec.needsOnlyOneNode() || home != null && spec.searchesOnly(home.index(), command);
    }

    /** Runs a command of a script, or of a transaction with scripts. Returns the error if it can't run, else null. */
    @Nullable String run(CommandSpec spec, byte[][] command, ReplyWriter reply) {
        if (role == GroupRole.LOADING) {
            return "-" + Errors.LOADING;
        }
        if ((role == GroupRole.REPLICA || runner.isFollowing()) && spec.is(Flag.WRITE)) {
            return "-" + Errors.READ_ONLY_REPLICA;
        }
        if (spec.is(Flag.WRITE) && !beginWrite()) {
            return Interpreter.KILLED;
        }
        int start = reply.size();
        byte[][] keys = spec.hasKeys() ? spec.keys(command) : null;
        while (true) {
            Slot busy;
            try {
                runner.awaitLease();
                if (keys == null || keys.length == 0) {
                    busy = missingSlot(spec);
                    if (busy == null && readsAllSlots(spec, command)) {
                        busy = keepAll(runner.keyspace());
                    }
                    if (busy == null) {
                        runner.execute(spec, command, reply);
                        return null;
                    }
                } else if (!runner.mayUse(request, spec, command)) {
                    return NOT_NAMED;
                } else {
                    locks.clear();
                    runner.addSlots(locks, keys, spec, command);
                    locks.lock();
                    try {
                        busy = firstBusy();
                        if (busy == null) {
                            return runLocked(spec, command, reply);
                        }
                    } finally {
                        locks.unlock();
                    }
                }
            } catch (CommandException e) {
                return "-" + e.getMessage();
            } catch (SlotParkedException e) {
                reply.truncate(start);
                busy = e.slot();
            }
            if (runner.isInline()) {
                throw new ScriptMovesException();
            }
            if (!awaitVacancy(busy)) {
                return TAKEN;
            }
        }
    }

    /**
     * A slot that a command on the whole keyspace must wait for, because this node is about to serve it or lacks a
     * write of it; null if there is none. If the command is not in a script but in a transaction, EXEC has waited.
     */
    private @Nullable Slot missingSlot(CommandSpec spec) {
        return inScript && spec.isWholeKeyspace() ? runner.missingSlot(startedAtNs) : null;
    }

    private boolean readsAllSlots(CommandSpec spec, byte[][] command) {
        return spec.isWholeKeyspace()
                && spec.is(Flag.READONLY)
                && !(home != null && spec.searchesOnly(home.index(), command));
    }

    /**
     * Occupies all slots that this node serves. That includes the empty ones, because a key could move there. Returns a
     * slot to wait for; null if the script has all.
     */
    private @Nullable Slot keepAll(Keyspace keyspace) {
        if (keptWhole == keyspace) {
            return null;
        }
        Slot reserved = yields < MAX_YIELDS ? reservedByTransaction(keyspace) : null;
        if (reserved != null) {
            yields++;
            return reserved;
        }
        for (Slot slot : keyspace.slots()) {
            if (!slot.isServed() || slot.slotReservation() == this) {
                continue;
            }
            slot.lock();
            try {
                if (isBusy(slot)) {
                    return slot;
                } else if (slot.isPrimary()) {
                    keep(slot);
                }
            } finally {
                slot.unlock();
            }
        }
        keptWhole = keyspace;
        return null;
    }

    /** A transaction over several slots can wait for further ones, or for an election. No slot should wait with it. */
    private static @Nullable Slot reservedByTransaction(Keyspace keyspace) {
        for (Slot slot : keyspace.slots()) {
            SlotReservation holder = slot.slotReservation();
            if (holder != null && !(holder instanceof ScriptRun) && slot.isServed()) {
                return slot;
            }
        }
        return null;
    }

    private @Nullable String runLocked(CommandSpec spec, byte[][] command, ReplyWriter reply) {
        Slot first = locks.first();
        if (runner.isCluster() && !request.isOnCopies()) {
            if (locks.count() > 1 || !isServed(first, spec)) {
                return NOT_HERE;
            }
            boolean crosses = home != null && home != first;
            boolean isStrayWrite = spec.is(Flag.WRITE) && (crosses || !isLocal);
            if (crosses && !mayCrossSlots) {
                return OTHER_SLOT;
            } else if (isStrayWrite && !runner.allowsStrayWrites()) {
                return STRAY_WRITE;
            }
            if (crosses && request.client().fence().error(first.index()) != null) {
                return NOT_HERE; // the gates have checked only the slot that the request names
            }
            isLocal &= !crosses;
        }
        if (spec.is(Flag.WRITE) && !runner.mayWrite(first)) {
            return "-" + Errors.NOT_ENOUGH_REPLICAS;
        }
        boolean beginsToWrite = inScript && spec.is(Flag.WRITE) && writtenBytes == 0; // later writes may finish
        String noRoom = beginsToWrite && !request.isOnCopies() ? runner.writeRefusal(first) : null;
        if (noRoom != null) {
            return "-" + noRoom;
        }
        home = home == null ? first : home;
        for (Slot slot : locks.all()) {
            hasStrayed |= slot.slotReservation() != this;
            if (!kept.keep(slot)) {
                return "-" + CHANGED;
            }
        }
        runner.execute(spec, command, reply, locks);
        if (spec.is(Flag.WRITE)) {
            writtenBytes += ObjectSize.ofArrays(command);
        }
        return null;
    }

    private boolean isServed(Slot slot, CommandSpec spec) {
        boolean readsReplica = request.client().isReadOnly() && !spec.is(Flag.WRITE);
        boolean isPrimary = slot.isPrimary() && !request.client().isAtReplicaPort();
        return isPrimary || slot.role() == Slot.Role.REPLICA && slot.isInSync() && readsReplica;
    }

    private boolean isBusy(Slot slot) {
        SlotReservation slotReservation = slot.slotReservation();
        return slot.role() == Slot.Role.PARKED || slotReservation != null && slotReservation != this;
    }

    private @Nullable Slot firstBusy() {
        for (Slot slot : locks.all()) {
            if (isBusy(slot)) {
                return slot;
            }
        }
        return null;
    }

    /**
     * Waits until the slot is free, and until this node serves it if it is about to. Returns false after a timeout, or
     * at once if waiting would deadlock.
     */
    private boolean awaitVacancy(Slot slot) {
        awaited = slot;
        try {
            SlotReservation slotReservation =
                    slot.slotReservation(); // perhaps this script, which has read a replica that is due now
            return (slotReservation == this || !isAwaitedBy(slotReservation)) && awaitRelease(slot);
        } finally {
            awaited = null;
        }
    }

    /** Whether {@code other} waits, directly or through further scripts, for a slot that this script occupies. */
    private boolean isAwaitedBy(@Nullable SlotReservation other) {
        SlotReservation next = other;
        for (int i = 0; i < ScriptLanes.maxRunners(runtime) && next instanceof ScriptRun run && run != this; i++) {
            Slot wanted = run.awaited;
            next = wanted == null ? null : wanted.slotReservation();
        }
        return next == this;
    }

    private boolean awaitRelease(Slot slot) {
        CountDownLatch vacant = new CountDownLatch(1);
        Runnable told = vacant::countDown;
        Consumer<Runnable> giveUp;
        slot.lock();
        try {
            SlotReservation slotReservation = slot.slotReservation();
            if (slotReservation != null && slotReservation != this) {
                slotReservation.await(told);
                giveUp = slotReservation::forget;
            } else if (slot.role() == Slot.Role.PARKED || runner.isDue(slot)) {
                slot.park(told);
                giveUp = slot::unpark;
            } else {
                return true;
            }
        } finally {
            slot.unlock();
        }
        boolean isVacant = await(runtime, vacant);
        if (!isVacant) {
            giveUp.accept(told);
        }
        return isVacant;
    }

    /** Waits for another thread. Returns false after a timeout. */
    static boolean await(Waits waits, CountDownLatch told) {
        try {
            return waits.await(told::await, TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
