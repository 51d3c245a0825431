package dev.rondo.runtime;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The runtime of real nodes: the JDK. All nodes of a JVM share it, and it has no state of any of them. */
final class SystemRuntime implements NodeRuntime {

    private static final Logger log = LoggerFactory.getLogger(NodeRuntime.class);

    /** A thread of a pool ends after this time without work. */
    private static final long IDLE_S = 60;

    /** No node owns the thread of the timers. It must end by itself soon after the last node. */
    private static final long IDLE_TIMERS_S = 1;

    static final SystemRuntime INSTANCE = new SystemRuntime();

    private final SecureRandom secureRandom = new SecureRandom();
    private final int processors = Runtime.getRuntime().availableProcessors();
    private final Heap heap = new JvmHeap();
    private final ProcessFacts process = new JvmProcess();
    private final ScheduledExecutorService timers = newScheduler("timers", IDLE_TIMERS_S);

    private SystemRuntime() {}

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long wallMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    @Override
    public RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public RandomGenerator secureRandom() {
        return secureRandom;
    }

    @Override
    public Heap heap() {
        return heap;
    }

    @Override
    public ProcessFacts process() {
        return process;
    }

    @Override
    public int limit(String name, int usual, int least) {
        return usual;
    }

    // ---- threads ----

    @Override
    public int processors() {
        return processors;
    }

    @Override
    public Worker start(ThreadOptions thread, Agent agent) {
        return ThreadWorker.start(thread, agent);
    }

    @Override
    public Worker spawn(ThreadOptions thread, Runnable task) {
        return ThreadWorker.spawn(thread, task);
    }

    @Override
    public ExecutorService newExecutor(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public ScheduledExecutorService newScheduler(String name) {
        return newScheduler(name, IDLE_S);
    }

    private static ScheduledExecutorService newScheduler(String name, long idleSeconds) {
        ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1, daemons(name));
        scheduler.setKeepAliveTime(idleSeconds, TimeUnit.SECONDS);
        scheduler.allowCoreThreadTimeOut(true);
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return scheduler;
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public Future<?> after(long delayNs, Runnable task) {
        return timers.schedule(() -> Guard.run(log, "A delayed task has failed", task), delayNs, NANOSECONDS);
    }

    // ---- waits ----

    @Override
    public boolean await(Blocker blocker, long timeoutNs) throws InterruptedException {
        return blocker.await(timeoutNs, NANOSECONDS);
    }

    @Override
    public boolean awaitUninterruptibly(Blocker blocker, long timeoutNs) {
        long startNs = System.nanoTime();
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return blocker.await(Math.max(0, timeoutNs - (System.nanoTime() - startNs)), NANOSECONDS);
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void sleep(long durationNs) throws InterruptedException {
        NANOSECONDS.sleep(durationNs);
    }

    @Override
    public void pause(long durationNs) {
        LockSupport.parkNanos(durationNs);
    }
}
