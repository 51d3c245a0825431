package dev.rondo.server.bootstrap.process;

import dev.rondo.server.command.Timer;
import dev.rondo.server.jvm.Guard;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the small periodic tasks of one node on a separate thread. If a task fails, the error is logged, and the task
 * runs again at its next time. Regular tasks run at multiples of their periods, so that they share wake-ups.
 */
public final class Housekeeping implements Timer, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Housekeeping.class);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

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
        every(() -> periodMs, task);
    }

    /** As {@link #every(long, Runnable)}, with a period that is asked for after each run. */
    public void every(LongSupplier periodMs, Runnable task) {
        new Regular(periodMs, task).schedule();
    }

    /** A task that schedules its own next run. That needs memory, so it is repeated while the heap is full. */
    private final class Regular implements Runnable {
        private final LongSupplier periodMs;
        private final Runnable task;
        private final Runnable scheduling = this::schedule;

        Regular(LongSupplier periodMs, Runnable task) {
            this.periodMs = periodMs;
            this.task = task;
        }

        void schedule() {
            long periodNs = TimeUnit.MILLISECONDS.toNanos(periodMs.getAsLong());
            executor.schedule(this, nsUntilMultipleOf(periodNs), TimeUnit.NANOSECONDS);
        }

        @Override
        public void run() {
            Housekeeping.run(task);
            while (!Guard.run(log, "A regular task could not be scheduled", scheduling) && !executor.isShutdown()) {
                LockSupport.parkNanos(RETRY_NS);
            }
        }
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
