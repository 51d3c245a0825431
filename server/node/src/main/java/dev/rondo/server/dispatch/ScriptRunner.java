package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Faults;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.SlotUse;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.dispatch.Admission.Verdict;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.GroupRole;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.scripting.Interpreter;
import dev.rondo.server.scripting.LibraryFunction;
import dev.rondo.server.scripting.Script;
import dev.rondo.server.scripting.ScriptFlag;
import dev.rondo.server.scripting.ScriptHost;
import dev.rondo.server.scripting.ScriptMovesException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one script request at a time, with its own interpreter, {@link Call} and locks. Each runner belongs to an event
 * loop, for short scripts, or to a thread of {@link ScriptLanes}. If a short script takes too long or has to wait, it
 * moves to another thread together with its runner. Used by one thread at a time, except for {@link #present},
 * {@link #memoryBytes} and {@link #lookIfInline}.
 */
public final class ScriptRunner {
    /** Result of a script that an event loop tried to run. */
    enum Outcome {
        /** The script can't run there now. Nothing was done. */
        NOT_BEGUN,
        /** The reply is written. */
        DONE,
        /** The script continues in another thread, with {@link #proceed}. */
        MOVES,
        /** Another script runs on this server. The request must come again when that script has ended. */
        NO_PERMIT,
        /** Another script occupies a slot that this one needs. The client waits, or has received an error. */
        NOT_NOW
    }

    /** Maximum time for which an event loop runs a script. */
    private static final long MAX_INLINE_NS = 500_000;

    private static final long PERMIT_WAIT_MS = 100;

    private final NodeRuntime runtime;
    private final Node node;
    private final ScriptLanes lanes;
    private final Databases databases;
    private final boolean cluster;
    private final @Nullable CommitLedger ledger;
    private final Call call;
    private final KeyWaits waits;
    private final SlotLocks locks = new SlotLocks();
    private final Execution execution;
    private final Admission admission;
    private final TransactionRunner transactions;
    private final ReplyWriter reply = ReplyWriter.referring(16 * 1024);
    private final Interpreter interpreter;
    private volatile @Nullable ScriptRun present;
    private @Nullable Code unfinished; // rest of a script that continues in another thread
    private volatile boolean isInline; // on an event loop
    private boolean hasPermit;

    ScriptRunner(Node node, ScriptLanes lanes) {
        this.runtime = node.runtime();
        this.interpreter = Interpreter.forScripts(runtime);
        this.node = node;
        this.lanes = lanes;
        this.databases = node.databases();
        this.cluster = node.ownership().isCluster();
        this.ledger = node.commitMode().newLedger(() -> {}); // the event loops of the clients hold the replies
        CommitPath path = ledger == null ? node.commitMode().path() : ledger;
        this.call = new Call(
                databases, path, node.commandStats().newShard(false), runtime.newRandom(), node.events(), cluster);
        call.access(node.access());
        this.execution = new Execution(node, call);
        this.admission = new Admission(node, execution);
        this.waits = new KeyWaits(KeyWaits.LateAnswer.NONE, node, call, admission, ledger);
        this.transactions = new TransactionRunner(node, call, execution, admission, waits, locks);
    }

    /** A slot that this node is about to serve, or that may lack a write from before a time; null if there is none. */
    @Nullable Slot missingSlot(long beforeNs) {
        int due = node.ownership().nextDue(0);
        return due < 0
                ? databases.get(0).lackingWrites(beforeNs)
                : databases.get(0).slot(due);
    }

    /** Whether this node is about to serve the slot. */
    boolean isDue(Slot slot) {
        return node.ownership().isDue(slot);
    }

    /** The present script; null if there is none. Thread-safe. */
    @Nullable ScriptRun present() {
        return present;
    }

    /** Bytes of the interpreter and of what the present script has written. Thread-safe. */
    long memoryBytes() {
        ScriptRun run = present;
        return interpreter.memoryBytes() + (run == null ? 0 : run.writtenBytes());
    }

    // ---- requests ----

    /** Runs a request in a thread that may wait. The client is suspended until it gets the reply. */
    void serve(ScriptRequest request) {
        if (!awaitPermit(request)) {
            return;
        }
        execution.beginBatch(node.clock().nowMs());
        admission.evictIfNeeded();
        prepareReply(request.client());
        ScriptRun run = begin(request, reply);
        finish(run, () -> execution.isExec(request.spec()) ? transactions.run(run, request) : runOne(run, request));
    }

    /**
     * Waits until this script may run. Returns false if another script takes too long; the request then comes again.
     */
    private boolean awaitPermit(ScriptRequest request) {
        try {
            while (!hasPermit) {
                hasPermit = lanes.permit().tryAcquire(PERMIT_WAIT_MS);
                if (!hasPermit && lanes.refusal(request) != null) {
                    request.retryLater();
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node stops
            return false;
        }
    }

    /** Waits until no other script runs. Then runs the request, or sends it back to the event loop of its client. */
    void serveOrSendBack(ScriptRequest request, BooleanSupplier runsHere) {
        if (!awaitPermit(request)) {
            return;
        }
        if (runsHere.getAsBoolean()) {
            serve(request);
        } else {
            releasePermit();
            request.retryLater();
        }
    }

    private void prepareReply(Client client) {
        reply.budget(memory().reservations());
        reply.reset();
        reply.resp3(client.protocol() == 3);
        reply.clearError();
    }

    private ScriptRun begin(ScriptRequest request, ReplyWriter to) {
        ScriptRun run = new ScriptRun(runtime, this, request, lanes::thresholdMs);
        if (ledger != null) {
            ledger.truncate(0); // the previous request may have failed
        }
        Client client = request.client();
        call.begin(client, request.keyspace(databases), to, execution.nowMs());
        call.group(run);
        present = run;
        if (lanes.isClosed()) {
            run.abort();
        }
        return run;
    }

    /** Runs {@code work} and answers the client. If {@code work} returns false, the request comes again instead. */
    private void finish(ScriptRun run, BooleanSupplier work) {
        ScriptRequest request = run.request();
        boolean answered = true;
        boolean moves = false;
        try {
            answered = work.getAsBoolean();
        } catch (OtherLaneException e) {
            moves = true;
        } catch (RuntimeException | Error e) {
            call.abortChanges();
            reply.reset();
            reply.error(Faults.report(request.arguments(), e));
        }
        end(run);
        if (moves) {
            String refusal = lanes.moveToFirst(request);
            if (refusal == null) {
                return;
            }
            execution.reject(request.client(), request.spec(), reply, refusal);
        }
        reply.replaceIfCut(0, Errors.REPLY_TOO_LARGE);
        execution.countError(reply);
        boolean hasRun = answered && !(request.isOnCopies() && run.isAborted());
        request.leftLane(hasRun ? reply.pieces() : null, takeCommits());
        reply.reset(); // a large reply must not stay in memory until the next script
    }

    private void end(ScriptRun run) {
        try {
            commit(run);
        } finally {
            present = null;
            unfinished = null;
            try {
                interpreter.giveUp();
                run.end();
            } finally {
                hasPermit &= !run.isHalfDone(); // the permit is kept, so that no snapshot can begin
                releasePermit();
            }
        }
    }

    private void releasePermit() {
        if (hasPermit) {
            hasPermit = false;
            lanes.permit().release();
        }
    }

    /** Frees everything that the runner occupies after a fault. Does nothing if there is nothing to free. */
    void release() {
        ScriptRun run = present;
        if (run == null) {
            releasePermit();
        } else {
            end(run);
        }
    }

    /** Takes the commits of the last request, for the event loop of its client; null if there are none. */
    CommitLedger.@Nullable PendingCommits takeCommits() {
        return ledger == null || ledger.size() == 0 ? null : ledger.handOver(0);
    }

    // ---- on an event loop ----

    /** Makes a script leave its event loop if it has run for too long, even if it has taken few steps. Thread-safe. */
    void lookIfInline() {
        ScriptRun run = present;
        if (run != null && isInline && runtime.nanoTime() - run.startedAtNs() > MAX_INLINE_NS) {
            run.look();
        }
    }

    /** Whether the present script runs on an event loop, where it must not wait. */
    boolean isInline() {
        return isInline;
    }

    /** Runs a script on the event loop of its client, if this is possible. */
    Outcome serveInline(ScriptRequest request, ReplyWriter to, long nowMs) {
        if (!lanes.isShort(request)) {
            return Outcome.NOT_BEGUN;
        }
        execution.beginBatch(nowMs);
        admission.evictIfNeeded();
        if (admission.isOutOfMemory() || !chooseSlots(request)) {
            return Outcome.NOT_BEGUN;
        }
        hasPermit = lanes.permit().tryAcquire();
        if (!hasPermit) {
            return Outcome.NO_PERMIT;
        }
        try {
            return runInline(request, to);
        } catch (RuntimeException | Error e) {
            release();
            throw e;
        }
    }

    private Outcome runInline(ScriptRequest request, ReplyWriter to) {
        int start = to.size();
        boolean begun = false;
        locks.lock();
        ScriptRun run;
        try {
            // Don't use a lane: it would occupy the slot too, so that the next script would also need a lane.
            for (Slot slot : locks.all()) {
                Verdict vacant = admission.admitVacant(request.client(), request.spec(), slot, request.arguments(), to);
                if (vacant != Verdict.RUNS) {
                    return Outcome.NOT_NOW;
                }
            }
            if (!areServed()) {
                return Outcome.NOT_BEGUN;
            }
            run = begin(request, to);
            keepNamed(run);
            begun = true;
        } finally {
            locks.unlock();
            if (!begun) {
                releasePermit();
            }
        }
        isInline = true;
        interpreter.maxInlineNs(MAX_INLINE_NS);
        try {
            execution.run(request.spec(), request.arguments(), runtime.nanoTime());
        } catch (OtherThreadException e) {
            to.truncate(start);
            return Outcome.MOVES;
        } catch (OtherLaneException e) { // another run has just changed its habits
            end(run);
            return Outcome.NOT_BEGUN;
        }
        end(run);
        return Outcome.DONE;
    }

    /** Collects the slots of the keys that the request names. Returns false if the request must be refused. */
    private boolean chooseSlots(ScriptRequest request) {
        CommandSpec spec = request.spec();
        byte[][] keys = spec.hasKeys() ? spec.keys(request.arguments()) : null;
        locks.clear();
        if (keys != null) {
            addSlots(locks, keys, spec, request.arguments());
        }
        return !cluster || locks.count() <= 1;
    }

    /** Whether this node certainly serves the chosen slots, which are locked. */
    private boolean areServed() {
        for (Slot slot : locks.all()) {
            if (!slot.isPrimary()) {
                return false;
            }
        }
        return !isLeaseOver();
    }

    private void keepNamed(ScriptRun run) {
        if (locks.count() > 0) {
            locks.all().forEach(run::keep);
            run.home(locks.first());
        }
    }

    /** Continues a script that has left its event loop, in a thread that may wait. Its client is suspended. */
    void proceed() {
        ScriptRun run = ScriptRun.of(call);
        isInline = false;
        interpreter.maxInlineNs(0);
        prepareReply(run.request().client());
        call.reply(reply);
        Code rest = Objects.requireNonNull(unfinished);
        ScriptRequest request = run.request();
        finish(run, () -> {
            execution.resumeRun(request.spec(), same -> run(rest), request.arguments(), run.startedAtNs());
            return true;
        });
    }

    /** Ends a script that has left its event loop with an error, because no thread could be started for it. */
    void breakOff() {
        ScriptRun run = ScriptRun.of(call);
        isInline = false;
        prepareReply(run.request().client());
        finish(run, () -> {
            reply.error("ERR there is no memory for a thread, which this script needs");
            return true;
        });
    }

    // ---- in a thread that may wait ----

    /** Runs a request that is not a transaction. Returns false if the request will come again. */
    private boolean runOne(ScriptRun run, ScriptRequest request) {
        CommandSpec spec = request.spec();
        if (!chooseSlots(request) && !request.isOnCopies()) {
            execution.reject(request.client(), spec, reply, Errors.CROSS_SLOT);
            return true;
        }
        Verdict verdict = admit(run, request);
        if (verdict != Verdict.RUNS) {
            return verdict == Verdict.ANSWERED;
        }
        execution.run(spec, request.arguments(), runtime.nanoTime());
        return true;
    }

    /** Checks whether the script may run now. If so, it occupies the slots of the keys that the request names. */
    private Verdict admit(ScriptRun run, ScriptRequest request) {
        Client client = request.client();
        CommandSpec spec = request.spec();
        boolean writes = lanes.mayWrite(request);
        if (locks.count() == 0) {
            Verdict verdict = admission.admitUnslotted(client, writes, request.arguments());
            return verdict == Verdict.RUNS
                    ? admission.admitGrowth(client, spec, spec.is(Flag.DENYOOM), reply)
                    : verdict;
        }
        // Each command that writes checks the number of replicas itself.
        SlotUse use = new SlotUse(
                false, spec.is(Flag.DENYOOM), SlotUse.ofGroup(writes, false).onReplicas());
        locks.lock();
        try {
            Verdict verdict =
                    admission.admit(client, spec, use, locks.all(), locks.first(), request.arguments(), reply);
            if (verdict == Verdict.RUNS) {
                keepNamed(run);
            }
            return verdict;
        } finally {
            locks.unlock();
        }
    }

    /** Commits all effects together, serves clients that wait for keys, and frees the slots. */
    private void commit(ScriptRun run) {
        run.kept().lock();
        try {
            if (run.isAborted() || run.request().isOnCopies()) { // the copies tell the effects
                return;
            }
            List<Slot> present = run.kept().present();
            present.forEach(call::seen);
            run.kept().lost().forEach(call::lost);
            call.commit();
            if (!present.isEmpty()) {
                waits.serve(present, execution.nowMs());
            }
        } finally {
            run.leave();
        }
    }

    // ---- scripts ----

    /**
     * Runs a script for the present command, and writes the reply.
     *
     * @param keys number of keys, which begin at the fourth argument
     * @param onlyReads whether the command must not write
     */
    public void evaluate(Script script, int keys, boolean onlyReads) {
        Set<ScriptFlag> flags = script.flags();
        boolean mayGrow = flags != null && flags.contains(ScriptFlag.ALLOW_OOM);
        boolean mayCrossSlots = flags == null || flags.contains(ScriptFlag.ALLOW_CROSS_SLOT_KEYS);
        if (!lanes.isFirst(this)
                && (script.habits().keepsAll()
                        || mayCrossSlots && !script.habits().isLocal())) {
            throw new OtherLaneException();
        }
        ScriptRun run = ScriptRun.of(call);
        run(onlyReads || !script.mayWrite(), mayGrow, mayCrossSlots, (arguments, host, to) -> {
            interpreter.run(script, arguments, keys, host, to);
            script.habits()
                    .ran(run.isLocal(), interpreter.wasShort() && !(cluster && run.hasStrayed()), run.keepsAll());
        });
    }

    /** As {@link #evaluate}, for a function. Called only on the first lane, which has the functions. */
    public void call(LibraryFunction function, int keys, boolean onlyReads) {
        boolean mustNotWrite = onlyReads || function.flags().contains(ScriptFlag.NO_WRITES);
        boolean mayGrow = function.flags().contains(ScriptFlag.ALLOW_OOM);
        boolean mayCrossSlots = function.flags().contains(ScriptFlag.ALLOW_CROSS_SLOT_KEYS);
        run(mustNotWrite, mayGrow, mayCrossSlots, (arguments, host, to) -> lanes.functions()
                .call(function, arguments, keys, host, to));
    }

    /** Code of a script or function. */
    @FunctionalInterface
    private interface Code {
        void run(byte[][] arguments, ScriptHost host, ReplyWriter to);
    }

    private void run(boolean mustNotWrite, boolean mayGrow, boolean mayCrossSlots, Code code) {
        if (!mustNotWrite) {
            call.markAsWrite();
        }
        ScriptRun.of(call).beginScript(mustNotWrite, mayGrow || !isOutOfMemory(), mayCrossSlots);
        run(code);
    }

    /** Runs or continues the code of the present command. */
    private void run(Code code) {
        ScriptRun run = ScriptRun.of(call);
        CommandSpec spec = call.spec();
        byte[][] arguments = call.arguments();
        ReplyWriter outer = call.reply();
        boolean moves = false;
        try {
            code.run(arguments, run, outer);
        } catch (ScriptMovesException e) {
            moves = true;
            unfinished = code;
            throw new OtherThreadException();
        } finally {
            if (!moves) {
                run.endScript();
            }
            call.reply(outer);
            call.command(spec, arguments); // only the commands in the script have effects
        }
    }

    /**
     * Checks whether a script with these flags may run here. {@code flags} is null if the script declares none.
     *
     * @throws CommandException if it may not
     */
    public void check(@Nullable Set<ScriptFlag> flags, boolean onlyReads) {
        if (flags == null) {
            return;
        }
        boolean writes = !flags.contains(ScriptFlag.NO_WRITES);
        if (cluster && flags.contains(ScriptFlag.NO_CLUSTER)) {
            throw new CommandException("ERR Can not run script on cluster, 'no-cluster' flag is set.");
        }
        if (writes && onlyReads) {
            throw new CommandException("ERR Can not execute a script with write flag using *_ro command.");
        }
        if (writes && locks.count() > 0) {
            locks.lock();
            try {
                if (!mayWrite(locks.first())) {
                    throw new CommandException(Errors.NOT_ENOUGH_REPLICAS);
                }
            } finally {
                locks.unlock();
            }
        }
        if (writes && isOutOfMemory() && !flags.contains(ScriptFlag.ALLOW_OOM)) {
            throw new CommandException(
                    Client.of(call).isInTransaction() ? Errors.SCRIPT_WITHOUT_ALLOW_OOM : Errors.OUT_OF_MEMORY);
        }
    }

    /**
     * Counts a change of the function libraries, and waits until it is as safe as other writes.
     *
     * @throws CommandException if it is not
     */
    public void commitLibraries() {
        call.stats().changes++;
        String error = node.commitMode().confirmLibraries();
        if (error != null) {
            throw new CommandException(error);
        }
    }

    // ---- commands of scripts ----

    CommandTable table() {
        return node.commands();
    }

    /** Whether the client of the script may run a command. */
    boolean mayRun(CommandSpec spec, byte[][] command) {
        return node.access().mayRun(Client.of(call).user(), call.database().number(), spec, command);
    }

    /** Returns the error if the client of the script may not run a command; null if it may. */
    @Nullable String refusal(CommandSpec spec, byte[][] command) {
        return node.access()
                .refusalInScript(Client.of(call), call.database().number(), spec, command, execution.nowMs());
    }

    /** The slots of the database that the script has selected. */
    Keyspace keyspace() {
        return call.keyspace();
    }

    boolean isFollowing() {
        return databases.isFollowing();
    }

    GroupRole groupRole() {
        return databases.groupRole();
    }

    boolean isCluster() {
        return cluster;
    }

    /** The error for writes if they can't be kept on disk; null if they can. */
    @Nullable String refusalOfStorage() {
        return node.storage().refusal();
    }

    private boolean isOutOfMemory() {
        return admission.isOutOfMemory() || ScriptRun.of(call).request().isElsewhereFull();
    }

    NodeMemory memory() {
        return databases.memory();
    }

    /** Whether enough replicas follow the locked slot. */
    boolean mayWrite(Slot slot) {
        return node.commitMode().mayWrite(slot);
    }

    /** Whether enough replicas follow the slots that a command changes as a whole. No slot may be locked. */
    boolean mayFlush(CommandSpec spec, byte[][] command) {
        return node.commitMode().mayFlush(spec.wholeSlotsWritten(databases.get(0), command));
    }

    /** Whether a script may write after it has used a slot that its request does not name. */
    boolean allowsStrayWrites() {
        return node.commitMode().allowsStrayWrites();
    }

    /** The error if the log of the locked slot has no room. */
    @Nullable String writeRefusal(Slot slot) {
        return node.commitMode().writeRefusal(slot);
    }

    boolean mayUse(ScriptRequest request, CommandSpec spec, byte[][] arguments) {
        return request.mayUse(call, spec, arguments);
    }

    void addSlots(SlotLocks to, byte[][] keys, CommandSpec spec, byte[][] arguments) {
        transactions.addSlots(to, call.keyspace(), keys, spec, arguments);
    }

    /** Counts a refused command of a script. {@code spec} is null if the command is unknown. */
    void refused(@Nullable CommandSpec spec, String refusal) {
        execution.countError(refusal.startsWith("-") ? refusal.substring(1) : "ERR " + refusal);
        if (spec != null) {
            execution.refused(spec);
        }
    }

    /** Runs a command of a script on locked slots. */
    void execute(CommandSpec spec, byte[][] command, ReplyWriter to, SlotLocks on) {
        call.locked(on.only(), on.first());
        execute(spec, command, to);
    }

    /** Runs a script's command that has no keys. */
    void execute(CommandSpec spec, byte[][] command, ReplyWriter to) {
        ReplyWriter outer = call.reply();
        call.reply(to);
        try {
            execution.runInScript(spec, command);
        } finally {
            call.reply(outer);
        }
    }

    private boolean isLeaseOver() {
        return node.ownership().lease().isOver(runtime.nanoTime(), node.clock().nowMs());
    }

    /**
     * Waits until this node knows that no other node has replaced it.
     *
     * @throws ScriptMovesException on an event loop, instead of waiting
     */
    void awaitLease() {
        if (isInline && isLeaseOver()) {
            throw new ScriptMovesException();
        }
        ServingLease lease = node.ownership().lease();
        while (lease.isOver(runtime.nanoTime(), node.clock().nowMs())) {
            CountDownLatch renewed = new CountDownLatch(1);
            Runnable told = renewed::countDown;
            lease.await(told, runtime.nanoTime(), node.clock().nowMs());
            if (!ScriptRun.await(runtime, renewed)) {
                lease.forget(told);
            }
        }
    }
}
