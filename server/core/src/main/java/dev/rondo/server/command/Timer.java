package dev.rondo.server.command;

import java.util.concurrent.Future;

/** Runs short tasks after a delay, on a thread of its own. Thread-safe. */
@FunctionalInterface
public interface Timer {
    /**
     * Runs {@code task} after {@code delayMs} milliseconds, unless the result is cancelled. The task must not block.
     */
    Future<?> after(long delayMs, Runnable task);
}
