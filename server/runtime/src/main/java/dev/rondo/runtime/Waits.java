package dev.rondo.runtime;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The only ways in which a thread of a node waits for time or for another thread. The caller must not be an event loop,
 * and must hold no lock. Thread-safe.
 */
public interface Waits {

    /** A timeout that never comes. */
    long FOREVER = Long.MAX_VALUE;

    /**
     * A blocking method of a library, such as {@code latch::await} or {@code semaphore::tryAcquire}. With a timeout of
     * 0, it must return at once. It may be called several times, and on another thread, until it returns true.
     */
    @FunctionalInterface
    interface Blocker {
        boolean await(long timeout, TimeUnit unit) throws InterruptedException;
    }

    /** Returns true as soon as the blocker does, and false after the timeout. */
    boolean await(Blocker blocker, long timeoutNs) throws InterruptedException;

    /** Like {@link #await}, but an interrupt does not end the wait. The thread keeps its interrupt status. */
    boolean awaitUninterruptibly(Blocker blocker, long timeoutNs);

    void sleep(long durationNs) throws InterruptedException;

    /** Like {@link #sleep}, but an interrupt only ends it early, and the thread keeps its interrupt status. */
    void pause(long durationNs);

    /** Takes the next element of a queue. Returns null after the timeout. */
    default <T> @Nullable T poll(BlockingQueue<T> queue, long timeoutNs) throws InterruptedException {
        AtomicReference<@Nullable T> taken = new AtomicReference<>();
        await(
                (timeout, unit) -> {
                    taken.set(queue.poll(timeout, unit));
                    return taken.get() != null;
                },
                timeoutNs);
        return taken.get();
    }

    /** Like {@link Future#get(long, TimeUnit)}. */
    default <T extends @Nullable Object> T get(Future<T> future, long timeoutNs)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!await(endOf(future), timeoutNs)) {
            throw new TimeoutException();
        }
        return future.get();
    }

    /** Like {@link Future#get()}. */
    default <T extends @Nullable Object> T get(Future<T> future) throws InterruptedException, ExecutionException {
        await(endOf(future), FOREVER);
        return future.get();
    }

    /** Like {@link CompletableFuture#join}. */
    default <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        if (!future.isDone()) {
            awaitUninterruptibly(endOf(future), FOREVER);
        }
        return future.join();
    }

    private static Blocker endOf(Future<?> future) {
        return (timeout, unit) -> {
            if (timeout > 0) {
                try {
                    future.get(timeout, unit);
                } catch (ExecutionException | CancellationException | TimeoutException e) {
                    return future.isDone(); // the caller gets the failure from the future
                }
            }
            return future.isDone();
        };
    }
}
