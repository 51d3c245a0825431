package dev.rondo.server.dispatch;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandGroup;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.keyspace.GroupRole;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.keyspace.Waitlist;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.Interpreter;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A running request with scripts. It occupies every slot that it touches until it ends, so that no other request sees a
 * partial result. Confined to the runner's thread, except for the methods of {@link SlotReservation} and those that end
 * or interrupt the script.
 */
public final class ScriptRun implements CommandGroup {

    static final String CHANGED = "TRYAGAIN the primary has changed a slot that this script has read from a replica";

    private final Node node;
    private final ScriptEvaluator evaluator;
    private final ScriptRequest request;
    private final GroupRole role; // at the start, so that a failover refuses no write in the middle of the script

    private final long startedAtNs;
    private final ReservedSlots kept = new ReservedSlots(this);
    private final ScriptSlots slots;
    private final ScriptCalls calls;

    private volatile boolean isInline;
    private boolean hasLeft;
    private boolean wrote; // guarded by this
    private volatile boolean killed; // written only under the monitor of this
    private volatile boolean aborted;
    private volatile Runnable interrupt = () -> {}; // makes the interpreter check whether the script is killed
    private final Waitlist waiting = new Waitlist();

    ScriptRun(CommandContext context, ScriptEvaluator evaluator, ScriptRequest request) {
        this.node = context.node();
        this.startedAtNs = node.runtime().nanoTime();
        this.evaluator = evaluator;
        this.request = request;
        this.role = node.databases().groupRole();
        this.slots = new ScriptSlots(node, this);
        this.calls = new ScriptCalls(context, this, request);
    }

    /** Returns the script run that the present command of a call belongs to. */
    static ScriptRun of(Call call) {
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

    boolean isFunction() {
        return request.runsOn() == CommandSpec.RunsOn.FUNCTIONS;
    }

    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(node.runtime().nanoTime() - startedAtNs);
    }

    /** Ends the script at its next check. Returns false if it has begun to write; then it must run to its end. */
    synchronized boolean kill() {
        killed |= !wrote;
        interrupt.run();
        return killed;
    }

    /** Ends the script because the node stops. None of its effects are committed. */
    synchronized void abort() {
        aborted = true;
        killed = true;
        interrupt.run();
    }

    /** Ends the script even if it has written. Only for a node that will roll these writes back. */
    synchronized void killOnReplica() {
        killed = true;
        interrupt.run();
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

    /** Sets how the interpreter is interrupted. Called when a script begins. */
    void interruptWith(Runnable newInterrupt) {
        interrupt = newInterrupt;
        if (killed) {
            newInterrupt.run();
        }
    }

    /** Makes the interpreter check soon whether the script must end or leave its thread. */
    void interrupt() {
        interrupt.run();
    }

    boolean isKilled() {
        return killed;
    }

    /** Whether the script runs on an event loop, where it must not wait. */
    boolean isInline() {
        return isInline;
    }

    void inline(boolean yes) {
        isInline = yes;
    }

    @Override
    public boolean isOverdue() {
        long most = node.scripts().thresholdMs();
        return most > 0 && elapsedMs() >= most;
    }

    @Override
    public String busyError() {
        return Errors.busy(isFunction());
    }

    @Override
    public void askToEnd() {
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

    /** {@link System#nanoTime} at the start. */
    long startedAtNs() {
        return startedAtNs;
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

    ScriptSlots slots() {
        return slots;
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

    ScriptEvaluator evaluator() {
        return evaluator;
    }

    ScriptCalls calls() {
        return calls;
    }

    @Override
    public boolean isInScript() {
        return calls.isInScript();
    }

    /** Returns the error if the node's role or a kill forbids a command. Once it admits a write, no kill succeeds. */
    @Nullable String admit(CommandSpec spec) {
        if (role == GroupRole.LOADING) {
            return "-" + Errors.LOADING;
        }
        if ((role == GroupRole.REPLICA || node.databases().isReplicaOfSource()) && spec.is(Flag.WRITE)) {
            return "-" + Errors.READ_ONLY_REPLICA;
        }
        return spec.is(Flag.WRITE) && !beginWrite() ? Interpreter.KILLED : null;
    }
}
