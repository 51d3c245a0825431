package dev.rondo.server.process;

import dev.rondo.server.command.Timer;
import dev.rondo.server.stats.Guard;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the small periodic tasks of one node on a separate thread. If a task fails, the error is logged, and the task
 * runs again at its next time. Regular tasks run at multiples of their periods, so that they share wake-ups.
 */
public final class Housekeeping implements Timer, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Housekeeping.class);

    private final ScheduledThreadPoolExecutor executor;
    private final long startedNs = System.nanoTime();

    public Housekeeping() {
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "housekeeping");
            thread.setDaemon(true);
            return thread;
        });
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // drops tasks after close()
    }

    /** Runs {@code task} periodically. Runs that were missed during a pause are left out. The task must not block. */
    public void every(long periodMs, Runnable task) {
        atNextPeriod(periodMs, () -> {
            run(task);
            every(periodMs, task);
        });
    }

    /** Runs {@code task} once, at the next multiple of the period. A task with a changing period uses this. */
    public void atNextPeriod(long periodMs, Runnable task) {
        executor.schedule(
                () -> run(task), nsUntilMultipleOf(TimeUnit.MILLISECONDS.toNanos(periodMs)), TimeUnit.NANOSECONDS);
    }

    private long nsUntilMultipleOf(long periodNs) {
        return periodNs - (System.nanoTime() - startedNs) % periodNs;
    }

    @Override
    public Future<?> after(long delayMs, Runnable task) {
        return executor.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS);
    }

    private static void run(Runnable task) {
        Guard.run(log, "A regular task failed", task);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
