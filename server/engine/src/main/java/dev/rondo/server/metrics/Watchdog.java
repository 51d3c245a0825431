package dev.rondo.server.metrics;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects threads that do not make progress. Every second, it hands an empty task to each thread that the node depends
 * on. If a thread has not run its task for five seconds, an error is logged: the thread's stack, the lock that it waits
 * for, and the stack of that lock's owner.
 *
 * <p>If a <em>vital</em> thread makes no progress for the node's timeout, the node is stuck. A vital thread must never
 * wait for another node. Time in which the whole process stood still does not count. The watchdog takes no lock of a
 * slot. Thread-safe.
 */
public final class Watchdog implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Watchdog.class);

    static final long PERIOD_NS = 1_000_000_000;
    /** A task that waits for this time is reported, and reported again each time its wait has doubled. */
    static final long STALLED_NS = 5 * PERIOD_NS;

    /** A shorter timeout counts as this one. Nodes that stall together need this time to tell each other. */
    private static final long MIN_TIMEOUT_NS = 3 * PERIOD_NS;

    private static final int MAX_FRAMES = 60;
    private static final int MAX_HOLDERS = 4;

    /** The state of the vital threads. */
    public enum Verdict {
        WORKING,
        /** A thread has made no progress for a third of the timeout. */
        STALLED,
        /** A thread has made no progress for the timeout. */
        STUCK
    }

    /** One thread and its latest task. */
    private static final class Watched {
        final String name;
        final boolean isVital;
        final @Nullable Executor executor; // null for a thread that calls beginWork and endWork
        volatile boolean isAtWork; // between these calls
        volatile @Nullable Thread thread; // null until it has run a task
        volatile boolean waiting; // whether the task has not run yet
        long askedAtNs; // only the watchdog writes this field and those below
        long reportAfterNs = STALLED_NS;
        volatile boolean reported;

        Watched(String name, boolean isVital, @Nullable Executor executor) {
            this.isVital = isVital;
            this.name = name;
            this.executor = executor;
        }

        void run() {
            thread = Thread.currentThread();
            waiting = false;
        }

        void ask() {
            waiting = true;
            if (executor != null) {
                executor.execute(this::run);
            } else if (!isAtWork) {
                waiting = false;
            }
        }

        boolean hasEnded() {
            Thread own = thread;
            return executor == null && own != null && !own.isAlive();
        }
    }

    private final NodeRuntime runtime;
    private final List<Watched> all = new CopyOnWriteArrayList<>();
    private final Consumer<String> alarm;
    private final LongSupplier timeoutMs;
    private final ThreadLocal<Watched> workers = ThreadLocal.withInitial(this::watchThisThread);
    private final LongAdder stalls = new LongAdder();
    private final LongAdder timesStuck = new LongAdder();
    private volatile List<String> stuck = List.of();
    private @Nullable Worker looker;
    private volatile boolean closed;
    private long lookedAtNs;

    /** Creates a watchdog that logs its reports. {@link #start} starts it. */
    public Watchdog(NodeRuntime runtime, LongSupplier timeoutMs) {
        this(runtime, timeoutMs, log::error);
    }

    /** Creates a watchdog that reports to {@code alarm}. Unless it is started, it checks only in {@link #look}. */
    Watchdog(NodeRuntime runtime, LongSupplier timeoutMs, Consumer<String> alarm) {
        this.runtime = runtime;
        this.timeoutMs = timeoutMs;
        this.alarm = alarm;
    }

    /** Starts to check the threads, from a thread of its own. The listener gets each result, and must not block. */
    public synchronized void start(Consumer<Verdict> listener) {
        looker = runtime.start("watchdog", () -> {
            if (closed) {
                return Agent.END;
            }
            try {
                listener.accept(look(runtime.nanoTime()));
            } catch (RuntimeException | Error e) {
                Guard.tell(log, "The threads of this node could not be looked at", e);
            }
            return PERIOD_NS;
        });
    }

    /** Watches a vital thread. {@code executor} must run tasks on this thread and accept them without blocking. */
    public void watch(String name, Executor executor) {
        all.add(new Watched(name, true, executor));
    }

    /** As {@link #watch}, for a thread that is not vital. Its stalls are only reported. */
    public void watchBackground(String name, Executor executor) {
        all.add(new Watched(name, false, executor));
    }

    /** Watches the current thread as a vital one until {@link #endWork}. For threads that take no tasks. */
    public void beginWork() {
        workers.get().isAtWork = true;
    }

    public void endWork() {
        Watched own = workers.get();
        own.isAtWork = false;
        if (own.waiting) {
            own.waiting = false;
        }
    }

    private Watched watchThisThread() {
        Watched own = new Watched(Thread.currentThread().getName(), true, null);
        own.thread = Thread.currentThread();
        all.removeIf(Watched::hasEnded);
        all.add(own);
        return own;
    }

    /** The names of the vital threads that have made no progress for the timeout. */
    public List<String> stuck() {
        return stuck;
    }

    /** How often the node has become stuck since the start. */
    public long timesStuck() {
        return timesStuck.sum();
    }

    /** The names of the threads that are stalled now. */
    public List<String> stalled() {
        return all.stream().filter(each -> each.reported).map(each -> each.name).toList();
    }

    /** The number of stalls since the start. */
    public long stalls() {
        return stalls.sum();
    }

    Verdict look(long nowNs) {
        long passedNs = nowNs - lookedAtNs;
        boolean stoodStill = lookedAtNs != 0 && passedNs > 2 * PERIOD_NS;
        lookedAtNs = nowNs;
        for (Watched each : all) {
            if (!each.waiting) {
                moves(each, nowNs);
            } else if (stoodStill) {
                each.askedAtNs += passedNs; // this thread could not run either, so the whole process was paused
            } else if (nowNs - each.askedAtNs >= each.reportAfterNs) {
                report(each, nowNs);
            }
        }
        return judge(nowNs);
    }

    private Verdict judge(long nowNs) {
        long timeoutNs = Math.max(MIN_TIMEOUT_NS, TimeUnit.MILLISECONDS.toNanos(timeoutMs.getAsLong()));
        boolean wasStuck = !stuck.isEmpty();
        stuck = waitingFor(timeoutNs, nowNs);
        if (stuck.isEmpty()) {
            return waitingFor(timeoutNs / 3, nowNs).isEmpty() ? Verdict.WORKING : Verdict.STALLED;
        }
        if (!wasStuck) {
            timesStuck.increment();
            alarm.accept("This node is stuck and not ready. No progress for cluster-node-timeout: "
                    + String.join(", ", stuck));
        }
        return Verdict.STUCK;
    }

    private List<String> waitingFor(long leastNs, long nowNs) {
        return all.stream()
                .filter(each -> each.isVital && each.waiting && nowNs - each.askedAtNs >= leastNs)
                .map(each -> each.name)
                .toList();
    }

    private static void moves(Watched each, long nowNs) {
        if (each.reported) {
            log.warn("The thread {} moves again, after {} ms", each.name, (nowNs - each.askedAtNs) / 1_000_000);
        }
        each.reported = false;
        each.reportAfterNs = STALLED_NS;
        each.askedAtNs = nowNs;
        try {
            each.ask();
        } catch (RejectedExecutionException e) {
            each.waiting = false; // the node is stopping
            log.trace("{} has ended", each.name, e);
        }
    }

    private void report(Watched each, long nowNs) {
        if (!each.reported) {
            stalls.increment();
        }
        each.reported = true;
        each.reportAfterNs *= 2;
        alarm.accept("The thread " + each.name + " has not moved for " + (nowNs - each.askedAtNs) / 1_000_000 + " ms: "
                + where(each.thread));
    }

    /** The stack of a thread, and the stacks of the owners of the locks that it waits for. */
    @SuppressWarnings("deprecation") // the simulator overrides getId(), so that no real stack gets into its timeline
    private static String where(@Nullable Thread thread) {
        if (thread == null) {
            return "it has not begun yet";
        }
        StringBuilder text = new StringBuilder();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long id = thread.getId();
        for (int holders = 0; id >= 0 && holders <= MAX_HOLDERS; holders++) {
            ThreadInfo info = threads.getThreadInfo(id, MAX_FRAMES);
            if (info == null) {
                return text.append("it has ended").toString();
            }
            text.append('"').append(info.getThreadName()).append("\" is ").append(info.getThreadState());
            if (info.getLockName() != null) {
                text.append(" on ").append(info.getLockName());
            }
            for (StackTraceElement frame : info.getStackTrace()) {
                text.append("\n\tat ").append(frame);
            }
            id = info.getLockOwnerId();
            if (id >= 0) {
                text.append("\nwhich is held by ");
            }
        }
        return text.toString();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (looker != null) {
            looker.wake();
        }
    }
}
