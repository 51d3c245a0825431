package dev.rondo.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** A limited number of tasks that wait for an executor, and can be taken back until they begin. Thread-safe. */
public final class TaskQueue {

    private final Executor executor;
    private final int capacity;
    private final Queue<Runnable> tasks = new ArrayDeque<>(); // guarded by this
    private int turns; // that the executor has not given yet; at least the number of tasks; guarded by this

    public TaskQueue(Executor executor, int capacity) {
        this.executor = executor;
        this.capacity = capacity;
    }

    /** Returns false if the queue is full, or the executor is shut down. */
    public synchronized boolean offer(Runnable task) {
        if (tasks.size() == capacity) {
            return false;
        }
        if (turns == tasks.size()) { // otherwise the task gets the turn of one that was taken back
            try {
                executor.execute(this::runNext);
            } catch (RejectedExecutionException e) {
                return false;
            }
            turns++;
        }
        return tasks.add(task);
    }

    /** Takes a task back, unless it has begun. */
    public synchronized void remove(Runnable task) {
        tasks.remove(task);
    }

    private void runNext() {
        Runnable task;
        synchronized (this) {
            turns--;
            task = tasks.poll();
        }
        if (task != null) {
            task.run();
        }
    }
}
