package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Faults;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.SlotUse;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.dispatch.Admission.Verdict;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.scripting.Interpreter;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one script request at a time, with its own interpreter, {@link Call} and locks. Each runner belongs to an event
 * loop, for short scripts, or to a thread of {@link ScriptThreads}. If a short script takes too long or has to wait, it
 * moves to another thread together with its runner. Used by one thread at a time, except for {@link #present},
 * {@link #memoryBytes} and {@link #interruptIfInlineTooLong}.
 */
final class ScriptRunner {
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
    private final Scripts scripts;
    private final Databases databases;
    private final CommitLedger ledger;
    private final CommandContext context;
    private final Call call;
    private final SlotLocks locks;
    private final Execution execution;
    private final Admission admission;
    private final ReplyWriter reply = ReplyWriter.referring(16 * 1024);
    private final Interpreter interpreter;
    private final ScriptEvaluator evaluator;
    private volatile @Nullable ScriptRun present;
    private boolean hasPermit;

    /** @param isFirst whether the runner belongs to the first script thread */
    ScriptRunner(Node node, boolean isFirst) {
        this.runtime = node.runtime();
        this.interpreter = Interpreter.forScripts(runtime);
        this.node = node;
        this.scripts = node.scripts();
        this.databases = node.databases();
        this.ledger = new CommitLedger(node.commitMode()); // the event loops of the clients hold the replies
        this.context = CommandContext.of(node, node.commandStats().newShard(false), ledger, KeyWaits.LateAnswer.NONE);
        this.call = context.call();
        this.locks = context.locks();
        this.execution = context.execution();
        this.admission = context.admission();
        this.evaluator = new ScriptEvaluator(context, interpreter, isFirst);
    }

    /** The present script; null if there is none. Thread-safe. */
    @Nullable ScriptRun present() {
        return present;
    }

    /** Bytes of the interpreter and of what the present script has written. Thread-safe. */
    long memoryBytes() {
        ScriptRun run = present;
        return interpreter.memoryBytes() + (run == null ? 0 : run.calls().writtenBytes());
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
        finish(
                run,
                () -> execution.isExec(request.spec())
                        ? context.transactions().run(request.spec(), request.arguments(), run)
                        : runOne(run, request));
    }

    /**
     * Waits until this script may run. Returns false if another script takes too long; the request then comes again.
     */
    private boolean awaitPermit(ScriptRequest request) {
        try {
            while (!hasPermit) {
                hasPermit = scripts.permit().tryAcquire(PERMIT_WAIT_MS);
                if (!hasPermit && scripts.threads().refusal(request) != null) {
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
        reply.budget(databases.memory().reservations());
        reply.reset();
        reply.resp3(client.options().isResp3());
        reply.clearError();
    }

    private ScriptRun begin(ScriptRequest request, ReplyWriter to) {
        ScriptRun run = new ScriptRun(context, evaluator, request);
        if (ledger != null) {
            ledger.truncate(0); // the previous request may have failed
        }
        Client client = request.client();
        call.begin(client, request.keyspace(databases), to, execution.nowMs());
        call.group(run);
        present = run;
        if (scripts.runners().isClosed()) {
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
        } catch (NeedsFirstThreadException e) {
            moves = true;
        } catch (RuntimeException | Error e) {
            call.effects().abort();
            reply.reset();
            reply.error(Faults.report(request.arguments(), e));
        }
        end(run);
        if (moves) {
            String refusal = scripts.threads().moveToFirst(request);
            if (refusal == null) {
                return;
            }
            execution.reject(request.client(), request.spec(), reply, refusal);
        }
        reply.replaceIfCut(0, Errors.REPLY_TOO_LARGE);
        execution.countError(reply);
        boolean hasRun = answered && !(request.isOnCopies() && run.isAborted());
        request.leftScriptThread(hasRun ? reply.pieces() : null, takeCommits());
        reply.reset(); // a large reply must not stay in memory until the next script
    }

    private void end(ScriptRun run) {
        try {
            commit(run);
        } finally {
            present = null;
            try {
                evaluator.reset();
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
            scripts.permit().release();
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
        return ledger.size() == 0 ? null : ledger.handOver(0);
    }

    // ---- on an event loop ----

    /** Makes a script leave its event loop if it has run for too long, even if it has taken few steps. Thread-safe. */
    void interruptIfInlineTooLong() {
        ScriptRun run = present;
        if (run != null && run.isInline() && runtime.nanoTime() - run.startedAtNs() > MAX_INLINE_NS) {
            run.interrupt();
        }
    }

    /** Runs a script on the event loop of its client, if this is possible. */
    Outcome serveInline(ScriptRequest request, ReplyWriter to, long nowMs) {
        if (!request.isShort(scripts.cache())) {
            return Outcome.NOT_BEGUN;
        }
        execution.beginBatch(nowMs);
        admission.evictIfNeeded();
        if (admission.isOutOfMemory() || !chooseSlots(request)) {
            return Outcome.NOT_BEGUN;
        }
        hasPermit = scripts.permit().tryAcquire();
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
            // Don't use a script thread: it would occupy the slot too, so that the next script would also need one.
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
        run.inline(true);
        interpreter.maxInlineNs(MAX_INLINE_NS);
        try {
            execution.run(request.spec(), request.arguments(), runtime.nanoTime());
        } catch (OtherThreadException e) {
            to.truncate(start);
            return Outcome.MOVES;
        } catch (NeedsFirstThreadException e) { // another run has just changed its profile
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
            context.transactions().addSlots(locks, call.keyspace(), keys, spec, request.arguments());
        }
        return !call.isCluster() || locks.count() <= 1;
    }

    /** Whether this node certainly serves the chosen slots, which are locked. */
    private boolean areServed() {
        for (Slot slot : locks.all()) {
            if (!slot.isPrimary()) {
                return false;
            }
        }
        return !node.isLeaseOver();
    }

    private void keepNamed(ScriptRun run) {
        if (locks.count() > 0) {
            locks.all().forEach(run::keep);
            run.calls().home(locks.first());
        }
    }

    /** Continues a script that has left its event loop, in a thread that may wait. Its client is suspended. */
    void proceed() {
        ScriptRun run = ScriptRun.of(call);
        run.inline(false);
        interpreter.maxInlineNs(0);
        prepareReply(run.request().client());
        call.reply(reply);

        ScriptRequest request = run.request();
        finish(run, () -> {
            execution.resumeRun(request.spec(), same -> evaluator.resume(), request.arguments(), run.startedAtNs());
            return true;
        });
    }

    /** Ends a script that has left its event loop with an error, because no thread could be started for it. */
    void failWithoutThread() {
        ScriptRun run = ScriptRun.of(call);
        run.inline(false);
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
        boolean writes = request.declaresWrites(scripts);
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
                context.waits().serve(present, execution.nowMs());
            }
        } finally {
            run.leave();
        }
    }
}
