package dev.rondo.server.engine;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the small periodic tasks of one node on a separate thread. If a task fails, the error is logged, and the task
 * runs again at its next time. Regular tasks run at multiples of their periods, so that they share wake-ups.
 */
public final class Housekeeping implements Timer, AutoCloseable {
    /** The period of most regular tasks. */
    public static final int TICK_MS = 100;

    private static final Logger log = LoggerFactory.getLogger(Housekeeping.class);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeRuntime runtime;
    private final ScheduledExecutorService executor;
    private final long startedNs;

    public Housekeeping(NodeRuntime runtime) {
        this.runtime = runtime;
        this.startedNs = runtime.nanoTime();
        executor = runtime.newScheduler("housekeeping");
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
            Housekeeping.this.schedule(nsUntilMultipleOf(periodNs), this);
        }

        @Override
        public void run() {
            Housekeeping.run(task);
            while (!Guard.run(log, "A regular task could not be scheduled", scheduling) && !executor.isShutdown()) {
                runtime.pause(RETRY_NS);
            }
        }
    }

    private long nsUntilMultipleOf(long periodNs) {
        return periodNs - (runtime.nanoTime() - startedNs) % periodNs;
    }

    @Override
    public Future<?> after(long delayMs, Runnable task) {
        return schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> run(task));
    }

    /** Drops the task after {@link #close}. */
    private Future<?> schedule(long delayNs, Runnable task) {
        try {
            return executor.schedule(task, delayNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void run(Runnable task) {
        Guard.run(log, "A regular task failed", task);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
