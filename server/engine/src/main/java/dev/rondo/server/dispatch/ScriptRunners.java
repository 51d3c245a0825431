package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** All {@link ScriptRunner}s of a node: those of script threads, and a pool for the event loops. Thread-safe. */
final class ScriptRunners {
    /** Maximum number of runners for scripts that have left their event loops, in addition to one for each core. */
    private static final int MAX_MOVED = 16;

    private final NodeRuntime runtime;
    private final Supplier<Node> node;
    private final List<ScriptRunner> all = new CopyOnWriteArrayList<>();
    private final Queue<ScriptRunner> idle = new ConcurrentLinkedQueue<>(); // back from a moved script
    private volatile boolean isClosed; // changed under the monitor of this

    ScriptRunners(NodeRuntime runtime, Supplier<Node> node) {
        this.runtime = runtime;
        this.node = node;
    }

    static int maxCount(NodeRuntime runtime) {
        return MAX_MOVED + ScriptThreads.MIN_OTHERS + ScriptThreads.MAX_OTHERS + runtime.processors();
    }

    /** Returns a runner for an event loop; null while too many scripts have left their event loops. */
    @Nullable ScriptRunner take() {
        ScriptRunner runner = idle.poll();
        if (runner != null) {
            return runner;
        }
        synchronized (this) {
            return isClosed || all.size() >= maxCount(runtime) ? null : add(false);
        }
    }

    /** Called when a script has ended that took its runner away from an event loop. */
    void giveBack(ScriptRunner runner) {
        idle.add(runner);
    }

    /** @param isFirst whether the runner is for the first script thread */
    synchronized ScriptRunner add(boolean isFirst) {
        ScriptRunner runner = new ScriptRunner(node.get(), isFirst);
        all.add(runner);
        return runner;
    }

    List<ScriptRunner> all() {
        return all;
    }

    /** The scripts and functions that have run for too long. */
    List<ScriptRun> overdue() {
        List<ScriptRun> runs = new ArrayList<>();
        for (ScriptRunner runner : all) {
            ScriptRun run = runner.present();
            if (run != null && run.isOverdue()) {
                runs.add(run);
            }
        }
        return runs;
    }

    /** The error BUSY if a script or function has run for too long; otherwise null. */
    @Nullable String busyError() {
        List<ScriptRun> overdue = overdue();
        return overdue.isEmpty() ? null : overdue.get(0).busyError();
    }

    /** Whether the node stops, so that no script may begin. */
    boolean isClosed() {
        return isClosed;
    }

    synchronized void close() {
        isClosed = true;
    }
}
