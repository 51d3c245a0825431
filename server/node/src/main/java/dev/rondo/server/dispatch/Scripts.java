package dev.rondo.server.dispatch;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.runtime.Waits;
import dev.rondo.runtime.Worker;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.ScriptArgument;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.FunctionLibraries;
import dev.rondo.server.scripting.LibraryFunction;
import dev.rondo.server.scripting.Script;
import dev.rondo.server.scripting.ScriptCache;
import dev.rondo.server.scripting.ScriptFlag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs scripts. Short scripts run on the event loop of their client, on the {@link ScriptRunner} of that event loop.
 * All other scripts run on threads of their own, called threads, which start with the first script:
 *
 * <ul>
 *   <li>A server without a cluster has one thread. Only one script runs at a time, because nobody knows in advance
 *       which keys a script uses.
 *   <li>In a cluster, the first script thread runs functions, transactions with scripts, and scripts that touch several
 *       slots or run for the first time. This separates scripts that could need each other's slots. The other threads
 *       run scripts that have touched only one slot so far.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class Scripts {
    private static final int MIN_LANES = 2;
    private static final int MAX_LANES = 8;
    /** Number of requests in a queue that are looked at, so that a long queue costs little. */
    private static final int MAX_SEEN = 100;
    /** Maximum number of runners for scripts that have left their event loops, in addition to one for each core. */
    private static final int MAX_MOVED = 16;
    /**
     * An event loop compiles a script up to this size itself. That is faster than the way to a script thread and back.
     */
    private static final int MAX_INLINE_SOURCE_BYTES = 1024;

    /** Stack size of script threads. Deeply nested values are read and written recursively. */
    private static final long STACK_BYTES = 16L << 20;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final Logger log = LoggerFactory.getLogger(Scripts.class);

    private final NodeRuntime runtime;
    private final Supplier<Node> node;
    private final LongSupplier thresholdMs;
    private final ScriptPermit permit;
    private final ScriptCache cache = new ScriptCache();
    private final FunctionLibraries libraries;
    private final LibraryChanges libraryChanges;
    /** Contains at most one request of each connection. */
    private final BlockingQueue<ScriptTask> others = new LinkedBlockingQueue<>();

    private final BlockingQueue<ScriptTask> first = new LinkedBlockingQueue<>();
    private volatile List<ScriptRunner> lanes = List.of(); // the first script thread has the functions
    private final List<ScriptRunner> runners = new CopyOnWriteArrayList<>(); // of the threads and the event loops
    private final Queue<ScriptRunner> idle = new ConcurrentLinkedQueue<>(); // back from a moved script
    private final List<Worker> threads = new ArrayList<>(); // guarded by this
    private volatile boolean closed; // changed under the monitor of this

    /** Starts no thread yet. After {@code thresholdMs}, a script is overdue and other clients stop waiting for it. */
    public Scripts(NodeRuntime runtime, Supplier<Node> node, boolean isCluster, LongSupplier thresholdMs) {
        this.runtime = runtime;
        this.permit = new ScriptPermit(runtime, !isCluster);
        this.node = node;
        this.thresholdMs = thresholdMs;
        this.libraries = new FunctionLibraries(runtime, () -> node.get().clock().nowMs());
        this.libraryChanges = new LibraryChanges(runtime, libraries, this::addToFirst);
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

    long thresholdMs() {
        return thresholdMs.getAsLong();
    }

    // ---- requests ----

    /** Queues a request for a script thread. Its client is already suspended. */
    void submit(ScriptRequest request) {
        if (lanes.isEmpty()) {
            start();
        }
        (lanes.size() == 1 || isForFirst(request) ? first : others).add(request);
    }

    private static boolean isForFirst(ScriptRequest request) {
        return request.runsOn() == CommandSpec.RunsOn.FUNCTIONS
                || request.client().isInTransaction();
    }

    /**
     * Queues a request for the first script thread, because its script turned out to need that thread.
     *
     * @return the error if the first script thread can't take the request; null if it has taken it
     */
    @Nullable String moveToFirst(ScriptRequest request) {
        String refusal = refusal(CommandSpec.RunsOn.FUNCTIONS);
        if (refusal == null) {
            first.add(request);
        }
        return refusal;
    }

    /** Whether the runner belongs to the first script thread, which also runs scripts without a known behavior. */
    boolean isFirst(ScriptRunner runner) {
        return !lanes.isEmpty() && lanes.get(0) == runner;
    }

    // ---- on event loops ----

    /** Returns a runner for an event loop; null while too many scripts have left their event loops. */
    @Nullable ScriptRunner takeRunner() {
        ScriptRunner runner = idle.poll();
        if (runner != null) {
            return runner;
        }
        synchronized (this) {
            return closed || runners.size() >= maxRunners(runtime) ? null : addRunner(node.get());
        }
    }

    static int maxRunners(NodeRuntime runtime) {
        return MAX_MOVED + MIN_LANES + MAX_LANES + runtime.processors();
    }

    private ScriptRunner addRunner(Node of) {
        ScriptRunner runner = new ScriptRunner(of, this);
        runners.add(runner);
        return runner;
    }

    /** Whether the request loads a small script, or runs one that will probably end soon. */
    boolean isShort(ScriptRequest request) {
        if (request.runsOn() != CommandSpec.RunsOn.SCRIPTS || request.client().isInTransaction()) {
            return false;
        }
        if (request.spec().scriptArgument() == ScriptArgument.SOURCE_TO_LOAD) {
            return request.arguments()[2].length <= MAX_INLINE_SOURCE_BYTES;
        }
        Script script = request.script(cache);
        return script != null && script.profile().isShort();
    }

    /** Continues a script that leaves its event loop, on a new thread and with the same runner. */
    void proceed(ScriptRunner runner, ScriptRequest request) {
        ScriptTask rest = new ScriptTask() {
            @Override
            public void runOn(ScriptRunner same) {
                same.proceed();
            }

            @Override
            public void failed() {
                request.failed();
            }
        };
        try {
            start("scripts-moved", () -> {
                run(rest, runner);
                idle.add(runner);
            });
        } catch (RuntimeException | Error e) {
            Guard.tell(log, "A script can't leave its event loop", e);
            run(ScriptRunner::failWithoutThread, runner);
            idle.add(runner);
        }
    }

    /**
     * A request that could not run on its event loop. The thread waits until the other script has ended, which may run
     * in another thread. Then the request returns to its event loop. It runs on the thread if other requests wait for
     * the thread, because they would begin before the event loop can.
     */
    private final class Returning implements ScriptTask {
        private final ScriptRequest request;

        Returning(ScriptRequest request) {
            this.request = request;
        }

        @Override
        public void runOn(ScriptRunner runner) {
            runner.serveOrSendBack(
                    request, () -> first.stream().limit(MAX_SEEN).anyMatch(ScriptRequest.class::isInstance));
        }

        @Override
        public void failed() {
            request.failed();
        }
    }

    /** Queues a short script that must wait for the end of another script. Its client is already suspended. */
    void sendBackLater(ScriptRequest request) {
        addToFirst(new Returning(request));
    }

    private void addToFirst(ScriptTask task) {
        if (lanes.isEmpty()) {
            start();
        }
        first.add(task);
    }

    private Worker start(String name, Runnable work) {
        return runtime.spawn(ThreadOptions.named(name).withStack(STACK_BYTES), work);
    }

    // ---- threads ----

    private void serve(BlockingQueue<ScriptTask> queue, ScriptRunner runner) {
        try {
            while (true) {
                run(requireNonNull(runtime.poll(queue, Waits.FOREVER)), runner);
            }
        } catch (InterruptedException e) {
            log.debug("The node stops", e);
        }
    }

    /** Runs a task. An exception ends only this task, not the thread. */
    private static void run(ScriptTask task, ScriptRunner runner) {
        if (!Guard.run(log, "A task of a script thread failed", () -> task.runOn(runner))) {
            Guard.run(log, "A failed script can't give back what it keeps", runner::release);
            Guard.run(log, "The client of a failed script can't be disconnected", task::failed);
        }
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
            if (closed) {
                throw new InterruptedException("the node stops");
            }
            overdue().forEach(ScriptRun::killOnReplica);
        }
        try {
            action.run();
        } finally {
            permit.release();
        }
    }

    private synchronized void start() {
        if (!lanes.isEmpty() || closed) {
            return;
        }
        Node of = node.get();
        int count = 1;
        if (of.ownership().isCluster()) {
            int cores = runtime.processors();
            count += Math.max(MIN_LANES, Math.min(MAX_LANES, cores));
        }
        List<ScriptRunner> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ScriptRunner runner = addRunner(of);
            BlockingQueue<ScriptTask> queue = i == 0 ? first : others;
            threads.add(start("scripts-" + i, () -> serve(queue, runner)));
            started.add(runner);
        }
        lanes = List.copyOf(started);
    }

    private List<ScriptRunner> lanesFor(CommandSpec.RunsOn runsOn) {
        List<ScriptRunner> all = lanes;
        return all.size() <= 1 || runsOn == CommandSpec.RunsOn.SCRIPTS
                ? all.subList(Math.min(1, Math.max(0, all.size() - 1)), all.size())
                : all.subList(0, 1);
    }

    /** Returns the error if all threads for the request are busy with overdue scripts; null if one can take it. */
    @Nullable String refusal(ScriptRequest request) {
        return refusal(isForFirst(request) ? CommandSpec.RunsOn.FUNCTIONS : CommandSpec.RunsOn.SCRIPTS);
    }

    private @Nullable String refusal(CommandSpec.RunsOn runsOn) {
        if (permit.isNeeded()) {
            return busyError(); // of the only script, on a script thread or on its way there from an event loop
        }
        ScriptRun last = null;
        for (ScriptRunner each : lanesFor(runsOn)) {
            last = each.present();
            if (last == null || !last.isOverdue()) {
                return null;
            }
        }
        return last == null ? null : last.busyError();
    }

    /** Whether the script of a request declares that it may write. A script without flags declares nothing. */
    boolean mayWrite(ScriptRequest request) {
        Set<ScriptFlag> flags = request.spec().is(Flag.READONLY) ? null : flagsOf(request);
        return flags != null && !flags.contains(ScriptFlag.NO_WRITES);
    }

    /** Whether a request runs a script or function with the flag no-writes. */
    boolean declaresNoWrites(ScriptRequest request) {
        Set<ScriptFlag> flags = flagsOf(request);
        return flags != null && flags.contains(ScriptFlag.NO_WRITES);
    }

    private @Nullable Set<ScriptFlag> flagsOf(ScriptRequest request) {
        if (request.arguments().length < 2) {
            return null;
        }
        if (request.spec().scriptArgument() == ScriptArgument.FUNCTION) {
            LibraryFunction function = libraries.find(Ascii.string(request.arguments()[1]));
            return function == null ? null : function.flags();
        }
        return request.flags(cache);
    }

    /**
     * Retries requests that wait for an overdue script, so that their clients get an error. Also moves long scripts
     * away from event loops. Must be called several times a second.
     */
    public void tick() {
        overdue().forEach(ScriptRun::releaseWaiting);
        for (ScriptRunner runner : runners) {
            runner.interruptIfInlineTooLong();
        }
        if (!lanes.isEmpty()) {
            sendBack(CommandSpec.RunsOn.FUNCTIONS, first);
            sendBack(CommandSpec.RunsOn.SCRIPTS, others);
        }
    }

    private void sendBack(CommandSpec.RunsOn runsOn, BlockingQueue<ScriptTask> queue) {
        if (queue.isEmpty() || refusal(runsOn) == null) {
            return;
        }
        List<ScriptTask> waiting = new ArrayList<>();
        queue.drainTo(waiting);
        for (ScriptTask task : waiting) {
            if (task instanceof ScriptRequest request) {
                request.retryLater();
            } else if (task instanceof Returning returning) {
                returning.request.retryLater();
            } else {
                queue.add(task);
            }
        }
    }

    // ---- running scripts ----

    /** The scripts and functions that have run for too long. */
    private List<ScriptRun> overdue() {
        List<ScriptRun> runs = new ArrayList<>();
        for (ScriptRunner runner : runners) {
            ScriptRun run = runner.present();
            if (run != null && run.isOverdue()) {
                runs.add(run);
            }
        }
        return runs;
    }

    /** The error BUSY if a script or function has run for too long; otherwise null. */
    public @Nullable String busyError() {
        List<ScriptRun> overdue = overdue();
        return overdue.isEmpty() ? null : overdue.get(0).busyError();
    }

    /**
     * Kills overdue scripts or functions, for SCRIPT KILL and FUNCTION KILL.
     *
     * @throws CommandException if nothing can be killed
     */
    public void kill(boolean function) {
        List<ScriptRun> runs = overdue();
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
    public void hurry() {
        overdue().forEach(ScriptRun::kill);
    }

    /** The function that runs now; null if there is none. */
    public @Nullable ScriptRun presentFunction() {
        List<ScriptRunner> all = lanes;
        ScriptRun run = all.isEmpty() ? null : all.get(0).present();
        return run != null && run.isFunction() ? run : null;
    }

    /** Bytes of all script interpreters and of what running scripts have written. */
    public long memoryBytes() {
        long sum = 0;
        for (ScriptRunner runner : runners) {
            sum += runner.memoryBytes();
        }
        return sum;
    }

    /** Whether the node stops, so that no script may begin. */
    boolean isClosed() {
        return closed;
    }

    /**
     * Ends all scripts. No further script can begin.
     *
     * @param timeout how long to wait for scripts that have begun to write
     * @return false if one of them was aborted. Then the keys have only some of its changes, and no snapshot can begin
     */
    public boolean close(Duration timeout) {
        synchronized (this) {
            closed = true;
        }
        long endNs = runtime.nanoTime() + timeout.toNanos();
        boolean isWhole = true;
        for (ScriptRunner runner : runners) {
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
        threads.forEach(Worker::interrupt);
        return isWhole;
    }
}
