package dev.rondo.server.net;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of one connection on its event loop, in order, also if the connection moves to another loop. A
 * connection leaves only while it has no task. Tasks that come during the move wait for its end. Thread-safe.
 *
 * <p>Other threads must not ask Netty for the connection's loop, because Netty caches it without synchronization.
 */
final class ConnectionTasks {
    private ScheduledExecutorService loop;
    private int unfinished;
    private @Nullable List<Runnable> waiting; // null unless the connection moves

    ConnectionTasks(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    synchronized ScheduledExecutorService loop() {
        return loop;
    }

    /** Throws {@link java.util.concurrent.RejectedExecutionException} if the loop has stopped. */
    void execute(Runnable task) {
        Runnable counted = () -> runCounted(task);
        ScheduledExecutorService present;
        synchronized (this) {
            unfinished++;
            if (waiting != null) {
                waiting.add(counted);
                return;
            }
            present = loop;
        }
        present.execute(counted);
    }

    /**
     * Runs a task after the loop has looked at its sockets. Long work must go on in this way: Netty runs tasks that add
     * further tasks for a whole second before it serves other clients. Must be called on the loop.
     */
    synchronized void executeAfterOthers(Runnable task) {
        loop.schedule(() -> runCounted(task), 0, TimeUnit.NANOSECONDS);
        unfinished++;
    }

    private void runCounted(Runnable task) {
        try {
            task.run();
        } finally {
            finished();
        }
    }

    private synchronized void finished() {
        unfinished--;
    }

    /** Begins a move, unless a task has not finished. */
    synchronized boolean tryLeave() {
        if (unfinished > 0) {
            return false;
        }
        waiting = new ArrayList<>(0);
        return true;
    }

    /** Ends a move. Must be called on {@code newLoop}, so that queueing the tasks needs no system call. */
    synchronized void arrive(ScheduledExecutorService newLoop) {
        List<Runnable> tasks = waiting;
        loop = newLoop;
        waiting = null;
        tasks.forEach(newLoop::execute);
    }
}
