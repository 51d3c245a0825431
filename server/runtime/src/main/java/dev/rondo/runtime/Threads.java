package dev.rondo.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;

/**
 * Runs work in the background. Thread-safe.
 *
 * <table>
 *   <caption>Which method fits</caption>
 *   <tr><th>work<th>method
 *   <tr><td>goes on for as long as its owner lives<td>{@link #start}
 *   <tr><td>comes as tasks<td>{@link #newExecutor}, {@link #newScheduler}
 *   <tr><td>is one long procedure, such as a snapshot or a stop<td>{@link #spawn}
 * </table>
 */
public interface Threads {

    /** The number of threads that can run at once. It never changes. */
    int processors();

    /** Runs the steps of an agent on a thread of its own, until a step returns {@link Agent#END}. */
    Worker start(ThreadOptions thread, Agent agent);

    default Worker start(String name, Agent agent) {
        return start(ThreadOptions.named(name), agent);
    }

    /** Runs one task on a new thread. What it throws goes to the handler for uncaught exceptions. */
    Worker spawn(ThreadOptions thread, Runnable task);

    default Worker spawn(String name, Runnable task) {
        return spawn(ThreadOptions.named(name), task);
    }

    /**
     * Creates a pool whose daemon threads exist only while there is work. Its queue has no limit, so the caller must
     * limit its tasks. With one thread, they run in their order.
     */
    ExecutorService newExecutor(String name, int threads);

    /** Like an executor with one thread, and with timers. After a shutdown, it runs only tasks that were due. */
    ScheduledExecutorService newScheduler(String name);

    /** Runs a short task after a delay, unless the result is cancelled. The task must not block. */
    Future<?> after(long delayNs, Runnable task);

    /** Like {@link CompletableFuture#orTimeout}. */
    default <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeoutNs) {
        return unlessDone(future, timeoutNs, () -> future.completeExceptionally(new TimeoutException()));
    }

    /** Like {@link CompletableFuture#completeOnTimeout}. */
    default <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, long timeoutNs) {
        return unlessDone(future, timeoutNs, () -> future.complete(value));
    }

    private <T> CompletableFuture<T> unlessDone(CompletableFuture<T> future, long timeoutNs, Runnable action) {
        if (!future.isDone()) {
            Future<?> timer = after(timeoutNs, action);
            future.whenComplete((value, failure) -> timer.cancel(false));
        }
        return future;
    }
}
