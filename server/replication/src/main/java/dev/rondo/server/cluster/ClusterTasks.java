package dev.rondo.server.cluster;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.metrics.Watchdog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background tasks of this package on one thread. They may wait for slot locks and for the disk. A failure is
 * logged, and stops no other task. After {@link #close}, new tasks are dropped. Thread-safe.
 */
public final class ClusterTasks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterTasks.class);
    private static final String THREAD = "cluster-retry";
    private static final long LAST_TASK_MS = 2000;

    private final NodeRuntime runtime;
    private final ScheduledExecutorService executor;
    private final Map<Long, List<Runnable>> byPeriodMs = new HashMap<>(); // guarded by this
    private volatile boolean isClosed;

    ClusterTasks(NodeRuntime runtime) {
        this.runtime = runtime;
        this.executor = runtime.newScheduler(THREAD);
    }

    /** Runs a task regularly, for the first time within one period. Tasks with the same period share a wake-up. */
    public synchronized void repeat(Runnable task, long periodMs) {
        byPeriodMs.computeIfAbsent(periodMs, this::newGroup).add(task);
    }

    private List<Runnable> newGroup(long periodMs) {
        List<Runnable> group = new CopyOnWriteArrayList<>();
        unlessClosed(() -> executor.scheduleWithFixedDelay(
                () -> group.forEach(this::run), periodMs, periodMs, TimeUnit.MILLISECONDS));
        return group;
    }

    /** Runs a task once. */
    public void after(long delayMs, Runnable task) {
        unlessClosed(() -> executor.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS));
    }

    private static void unlessClosed(Runnable scheduling) {
        try {
            scheduling.run();
        } catch (RejectedExecutionException e) {
            log.trace("The node stops", e);
        }
    }

    private void run(Runnable task) {
        if (!isClosed) {
            Guard.run(log, "A task of the cluster failed", task);
        }
    }

    void watchBy(Watchdog watchdog) {
        watchdog.watchBackground(THREAD, executor);
    }

    /**
     * Lets the running task end, and drops all others. An interrupt would break a task that writes a file, so only a
     * task that takes longer than two seconds gets one.
     */
    @Override
    public void close() {
        isClosed = true;
        executor.shutdown();
        try {
            if (!runtime.await(executor::awaitTermination, TimeUnit.MILLISECONDS.toNanos(LAST_TASK_MS))) {
                log.warn("A task of the cluster does not end, and is interrupted");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        executor.shutdownNow();
    }
}
