package dev.rondo.server.dispatch;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.runtime.Waits;
import dev.rondo.runtime.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads for scripts that can't run on the event loop of their client. They start with the first such script.
 *
 * <ul>
 *   <li>A server without a cluster has one thread. Only one script runs at a time, because nobody knows in advance
 *       which keys a script uses.
 *   <li>In a cluster, the first thread runs functions, transactions with scripts, and scripts that touch several slots
 *       or run for the first time. This separates scripts that could need each other's slots. The other threads run
 *       scripts that have touched only one slot so far.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class ScriptThreads {
    /** Bounds for the number of threads besides the first one, in a cluster. */
    static final int MIN_OTHERS = 2;

    static final int MAX_OTHERS = 8;
    /** Number of requests in a queue that are looked at, so that a long queue costs little. */
    private static final int MAX_SEEN = 100;
    /** Stack size of script threads. Deeply nested values are read and written recursively. */
    private static final long STACK_BYTES = 16L << 20;

    private static final Logger log = LoggerFactory.getLogger(ScriptThreads.class);

    private final NodeRuntime runtime;
    private final ScriptRunners pool;
    private final boolean isCluster;
    /** Contains at most one request of each connection. */
    private final BlockingQueue<ScriptTask> others = new LinkedBlockingQueue<>();

    private final BlockingQueue<ScriptTask> first = new LinkedBlockingQueue<>();
    private volatile List<ScriptRunner> runners = List.of(); // one for each thread
    private final List<Worker> threads = new ArrayList<>(); // guarded by this

    ScriptThreads(NodeRuntime runtime, ScriptRunners pool, boolean isCluster) {
        this.runtime = runtime;
        this.pool = pool;
        this.isCluster = isCluster;
    }

    // ---- requests ----

    /** Queues a request. Its client is already suspended. */
    void submit(ScriptRequest request) {
        add(!isCluster || request.needsFirstThread() ? first : others, request);
    }

    void addToFirst(ScriptTask task) {
        add(first, task);
    }

    private void add(BlockingQueue<ScriptTask> queue, ScriptTask task) {
        if (runners.isEmpty()) {
            start();
        }
        queue.add(task);
    }

    /**
     * Queues a request for the first script thread, because its script turned out to need that thread.
     *
     * @return the error if the first script thread can't take the request; null if it has taken it
     */
    @Nullable String moveToFirst(ScriptRequest request) {
        String refusal = refusal(true);
        if (refusal == null) {
            first.add(request);
        }
        return refusal;
    }

    /** Queues a short script that must wait for the end of another script. Its client is already suspended. */
    void sendBackLater(ScriptRequest request) {
        addToFirst(new Returning(request));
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
                pool.giveBack(runner);
            });
        } catch (RuntimeException | Error e) {
            Guard.tell(log, "A script can't leave its event loop", e);
            run(ScriptRunner::failWithoutThread, runner);
            pool.giveBack(runner);
        }
    }

    // ---- overdue scripts ----

    /** Returns the error if all threads for the request are busy with overdue scripts; null if one can take it. */
    @Nullable String refusal(ScriptRequest request) {
        return refusal(request.needsFirstThread());
    }

    private @Nullable String refusal(boolean ofFirst) {
        if (!isCluster) {
            return pool.busyError(); // of the only script, on the thread or on its way there from an event loop
        }
        List<ScriptRunner> all = runners;
        if (all.isEmpty()) {
            return null;
        }
        ScriptRun last = null;
        for (ScriptRunner each : ofFirst ? all.subList(0, 1) : all.subList(1, all.size())) {
            last = each.present();
            if (last == null || !last.isOverdue()) {
                return null;
            }
        }
        return last == null ? null : last.busyError();
    }

    /** Retries the requests that wait behind overdue scripts, so that their clients get an error. */
    void retryRefused() {
        if (!runners.isEmpty()) {
            retryIfRefused(first, true);
            retryIfRefused(others, false);
        }
    }

    private void retryIfRefused(BlockingQueue<ScriptTask> queue, boolean isFirst) {
        if (queue.isEmpty() || refusal(isFirst) == null) {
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

    // ---- threads ----

    /** The present script or function of the first thread; null if there is none. */
    @Nullable ScriptRun presentOfFirst() {
        List<ScriptRunner> all = runners;
        return all.isEmpty() ? null : all.get(0).present();
    }

    private synchronized void start() {
        if (!runners.isEmpty() || pool.isClosed()) {
            return;
        }
        int count = isCluster ? 1 + Math.clamp(runtime.processors(), MIN_OTHERS, MAX_OTHERS) : 1;
        List<ScriptRunner> started = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ScriptRunner runner = pool.add(i == 0);
            BlockingQueue<ScriptTask> queue = i == 0 ? first : others;
            threads.add(start("scripts-" + i, () -> serve(queue, runner)));
            started.add(runner);
        }
        runners = List.copyOf(started);
    }

    private Worker start(String name, Runnable work) {
        return runtime.spawn(ThreadOptions.named(name).withStack(STACK_BYTES), work);
    }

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

    /** Ends the threads. The pool must be closed, so that none starts afterwards. */
    synchronized void interrupt() {
        threads.forEach(Worker::interrupt);
    }
}
