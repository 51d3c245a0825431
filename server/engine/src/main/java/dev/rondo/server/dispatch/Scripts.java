package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Errors;
import dev.rondo.server.scripting.FunctionLibraries;
import dev.rondo.server.scripting.ScriptCache;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scripts and functions of a node, as the rest of the node sees them. Thread-safe. The way of a script:
 *
 * <ol>
 *   <li>{@link ScriptStarter} tries a short script on the event loop. All others go to the {@link ScriptThreads}.
 *   <li>A {@link ScriptRunner} admits the request, and begins a {@link ScriptRun}, which other threads can kill.
 *   <li>The command passes its script to the {@link ScriptEvaluator}, which has the interpreter.
 *   <li>{@link ScriptCalls} runs each {@code redis.call}. {@link ScriptSlots} gets the slots for it.
 *   <li>The runner commits all effects together, and frees the slots.
 * </ol>
 */
public final class Scripts {

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final Logger log = LoggerFactory.getLogger(Scripts.class);

    private final NodeRuntime runtime;
    private final LongSupplier thresholdMs;
    private final ScriptPermit permit;
    private final ScriptCache cache = new ScriptCache();
    private final FunctionLibraries libraries;
    private final LibraryChanges libraryChanges;
    private final ScriptRunners runners;
    private final ScriptThreads threads;

    /** Starts no thread yet. After {@code thresholdMs}, a script is overdue and other clients stop waiting for it. */
    public Scripts(NodeRuntime runtime, Supplier<Node> node, boolean isCluster, LongSupplier thresholdMs) {
        this.runtime = runtime;
        this.permit = new ScriptPermit(runtime, !isCluster);
        this.runners = new ScriptRunners(runtime, node);
        this.threads = new ScriptThreads(runtime, runners, isCluster);
        this.thresholdMs = thresholdMs;
        this.libraries = new FunctionLibraries(runtime, () -> node.get().clock().nowMs());
        this.libraryChanges = new LibraryChanges(runtime, libraries, threads::addToFirst);
    }

    /** Cache of known scripts. */
    public ScriptCache cache() {
        return cache;
    }

    /** The libraries of functions, which the first script thread loads and calls. */
    public FunctionLibraries functions() {
        return libraries;
    }

    /** Changes the libraries without a client. */
    public LibraryChanges libraryChanges() {
        return libraryChanges;
    }

    /** Decides which script may run now. */
    ScriptPermit permit() {
        return permit;
    }

    ScriptRunners runners() {
        return runners;
    }

    ScriptThreads threads() {
        return threads;
    }

    long thresholdMs() {
        return thresholdMs.getAsLong();
    }

    /**
     * Runs a short action at a moment when no script is half done. Only for servers without a cluster, where one script
     * runs at a time.
     */
    public void betweenScripts(Runnable action) throws InterruptedException {
        while (!permit.tryAcquire(TimeUnit.SECONDS.toMillis(1))) {
            log.debug("A snapshot waits for a script");
        }
        try {
            action.run();
        } finally {
            permit.release();
        }
    }

    /**
     * As {@link #betweenScripts}, for the changes that a replica takes from the log. It kills an overdue script, so
     * that no client can stop the replication.
     */
    public void aheadOfScripts(Runnable action) throws InterruptedException {
        while (!permit.tryAcquire(TimeUnit.NANOSECONDS.toMillis(POLL_NS))) {
            if (runners.isClosed()) {
                throw new InterruptedException("the node stops");
            }
            runners.overdue().forEach(ScriptRun::killOnReplica);
        }
        try {
            action.run();
        } finally {
            permit.release();
        }
    }

    /**
     * Retries requests that wait for an overdue script, so that their clients get an error. Also moves long scripts
     * away from event loops. Must be called several times a second.
     */
    public void tick() {
        runners.overdue().forEach(ScriptRun::releaseWaiting);
        for (ScriptRunner runner : runners.all()) {
            runner.interruptIfInlineTooLong();
        }
        threads.retryRefused();
    }

    // ---- running scripts ----

    /** The error BUSY if a script or function has run for too long; otherwise null. */
    public @Nullable String busyError() {
        return runners.busyError();
    }

    /**
     * Kills overdue scripts or functions, for SCRIPT KILL and FUNCTION KILL.
     *
     * @throws CommandException if nothing can be killed
     */
    public void kill(boolean function) {
        List<ScriptRun> runs = runners.overdue();
        if (runs.isEmpty()) {
            throw new CommandException(Errors.NOT_BUSY);
        }
        boolean other = true;
        boolean killed = false;
        for (ScriptRun run : runs) {
            if (run.isFunction() == function) {
                other = false;
                killed |= run.kill();
            }
        }
        if (other) {
            throw new CommandException(Errors.busy(!function));
        }
        if (!killed) {
            throw new CommandException("UNKILLABLE Sorry the script already executed write commands against the"
                    + " dataset. You can either wait the script termination or kill the server in a hard way using the"
                    + " SHUTDOWN NOSAVE command.");
        }
    }

    /** Kills overdue scripts that have not written yet, because this node must hand over the slots that they occupy. */
    public void killOverdue() {
        runners.overdue().forEach(ScriptRun::kill);
    }

    /** The function that runs now; null if there is none. */
    public @Nullable ScriptRun presentFunction() {
        ScriptRun run = threads.presentOfFirst();
        return run != null && run.isFunction() ? run : null;
    }

    /** Bytes of all script interpreters and of what running scripts have written. */
    public long memoryBytes() {
        long sum = 0;
        for (ScriptRunner runner : runners.all()) {
            sum += runner.memoryBytes();
        }
        return sum;
    }

    /**
     * Ends all scripts. No further script can begin.
     *
     * @param timeout how long to wait for scripts that have begun to write
     * @return false if one of them was aborted. Then the keys have only some of its changes, and no snapshot can begin
     */
    public boolean close(Duration timeout) {
        runners.close();
        long endNs = runtime.nanoTime() + timeout.toNanos();
        boolean isWhole = true;
        for (ScriptRunner runner : runners.all()) {
            ScriptRun run = runner.present();
            if (run != null) {
                while (!run.kill() && runner.present() == run && runtime.nanoTime() - endNs < 0) {
                    runtime.pause(POLL_NS);
                }
                if (runner.present() == run) {
                    run.abort();
                    isWhole &= !run.isHalfDone();
                }
            }
        }
        threads.interrupt();
        return isWhole;
    }
}
