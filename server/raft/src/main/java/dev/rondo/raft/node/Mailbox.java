package dev.rondo.raft.node;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Brings tasks from any thread to the raft thread, in their order. */
final class Mailbox {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** The raft thread while it waits. */
    private volatile @Nullable Thread sleeper;

    /** Adds a task and wakes the raft thread. Called on any thread. */
    void add(Runnable task) {
        tasks.add(task);
        Thread thread = sleeper;
        if (thread != null) {
            LockSupport.unpark(thread);
        }
    }

    /** Runs the next tasks. Returns whether there were any. */
    boolean run(int max) {
        int count = 0;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            count++;
            if (count == max) {
                break;
            }
        }
        return count > 0;
    }

    /** Waits for a task. It can also return early. */
    void await(long maxNanos) {
        sleeper = Thread.currentThread();
        if (tasks.isEmpty()) {
            LockSupport.parkNanos(this, maxNanos);
        }
        sleeper = null;
    }
}
