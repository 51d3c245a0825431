package dev.rondo.server.cluster;

import dev.rondo.server.jvm.Guard;
import dev.rondo.server.metrics.Watchdog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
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

    private final ScheduledThreadPoolExecutor executor =
            new ScheduledThreadPoolExecutor(1, ClusterTasks::newThread, new ThreadPoolExecutor.DiscardPolicy());
    private final Map<Long, List<Runnable>> byPeriodMs = new HashMap<>(); // guarded by this
    private volatile boolean isClosed;

    ClusterTasks() {
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, THREAD);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs a task regularly, for the first time within one period. Tasks with the same period share a wake-up. */
    synchronized void repeat(Runnable task, long periodMs) {
        byPeriodMs.computeIfAbsent(periodMs, this::newGroup).add(task);
    }

    private List<Runnable> newGroup(long periodMs) {
        List<Runnable> group = new CopyOnWriteArrayList<>();
        executor.scheduleWithFixedDelay(() -> group.forEach(this::run), periodMs, periodMs, TimeUnit.MILLISECONDS);
        return group;
    }

    /** Runs a task once. */
    public void after(long delayMs, Runnable task) {
        executor.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS);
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
            if (!executor.awaitTermination(LAST_TASK_MS, TimeUnit.MILLISECONDS)) {
                log.warn("A task of the cluster does not end, and is interrupted");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        executor.shutdownNow();
    }
}
