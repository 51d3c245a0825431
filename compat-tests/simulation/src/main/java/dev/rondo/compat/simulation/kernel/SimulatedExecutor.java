package dev.rondo.compat.simulation.kernel;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A pool of simulated threads with one queue and with timers. It behaves like the pools of a real node. */
final class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService {

    /** The time between two tasks of a busy thread. */
    private static final long TASK_NS = 3_000;

    private final SimulatedProcess process;
    private final String name;
    private final int maxThreads;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<SimulatedThread> busy = new ArrayList<>();
    private final Deque<SimulatedThread> idle = new ArrayDeque<>();
    private boolean isShutdown;

    SimulatedExecutor(SimulatedProcess process, String name, int maxThreads) {
        this.process = process;
        this.name = name;
        this.maxThreads = maxThreads;
    }

    @Override
    public void execute(Runnable task) {
        requireOpen();
        tasks.add(task);
        if (busy.size() < maxThreads) {
            SimulatedThread thread = idle.isEmpty() ? process.newThread(name) : idle.pop();
            busy.add(thread);
            thread.runAfter(process.scheduler().wakeUpNs(), () -> runNext(thread));
        }
    }

    private void requireOpen() {
        if (isShutdown) {
            throw new RejectedExecutionException(name + " is shut down");
        }
    }

    private void runNext(SimulatedThread thread) {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        if (tasks.isEmpty()) {
            busy.remove(thread);
            idle.push(thread);
        } else {
            thread.runAfter(TASK_NS, () -> runNext(thread));
        }
    }

    @Override
    public void shutdown() {
        isShutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        isShutdown = true;
        List<Runnable> dropped = List.copyOf(tasks);
        tasks.clear();
        busy.forEach(SimulatedThread::interrupt);
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown && busy.isEmpty();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return timeout <= 0 ? isTerminated() : process.await(this::awaitTermination, unit.toNanos(timeout));
    }

    // ---- timers ----

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        requireOpen();
        return new Timer<>(task, 0).dueAfter(unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        requireOpen();
        return new Timer<>(Executors.callable(task), unit.toNanos(delay)).dueAfter(unit.toNanos(first));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        throw new UnsupportedOperationException("after a pause, a fixed rate would run all missed tasks at once");
    }

    private final class Timer<V> extends FutureTask<V> implements ScheduledFuture<V> {

        private final long periodNs; // 0 if it runs once
        private long dueAtNs;

        Timer(Callable<V> task, long periodNs) {
            super(task);
            this.periodNs = periodNs;
        }

        Timer<V> dueAfter(long delayNs) {
            dueAtNs = process.scheduler().nowNs() + delayNs;
            if (delayNs <= 0) {
                due();
            } else {
                process.scheduler().add(delayNs, process, null, this::due);
            }
            return this;
        }

        private void due() {
            if (isShutdown) {
                cancel(false);
            } else if (!isCancelled()) {
                execute(this);
            }
        }

        @Override
        public void run() {
            if (periodNs == 0) {
                super.run();
            } else if (!isShutdown && runAndReset()) {
                dueAfter(periodNs);
            }
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueAtNs - process.scheduler().nowNs(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
