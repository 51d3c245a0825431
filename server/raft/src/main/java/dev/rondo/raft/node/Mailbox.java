package dev.rondo.raft.node;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Brings tasks from any thread to the raft thread, in their order. */
final class Mailbox {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private volatile Runnable wake = () -> {};

    /** Adds a task and wakes the raft thread. Called on any thread. */
    void add(Runnable task) {
        tasks.add(task);
        wake.run();
    }

    /** Sets what wakes the raft thread. */
    void wakeBy(Runnable action) {
        wake = action;
        action.run(); // tasks may have come before
    }

    boolean isEmpty() {
        return tasks.isEmpty();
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
}
