package dev.rondo.compat.simulation.kernel;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Heap;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ProcessFacts;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.runtime.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The runtime of one simulated process. It can be paused and killed between any two tasks, and in any wait. */
public final class SimulatedProcess implements NodeRuntime {

    /** The wall clock at the start of a simulation: 2027-01-01. */
    private static final long EPOCH_MS = 1_798_761_600_000L;

    private static final int PROCESSORS = 4;

    private final Scheduler scheduler;
    private final String name;
    private final int id;
    private final LongSupplier clockOffsetNs;
    private final Limits limits;
    private final SplittableRandom random;
    private final long originNs;
    private final ScheduledExecutorService timers;

    private final List<Wait> waits = new ArrayList<>();
    private final List<Event> deferred = new ArrayList<>();
    private final List<Runnable> atDeath = new ArrayList<>();
    private int pauses;
    private int waitsAfterDeath;
    private boolean isAlive = true;

    /** @param clockOffsetNs how far the machine's wall clock is ahead of the true time */
    public SimulatedProcess(Scheduler scheduler, String name, LongSupplier clockOffsetNs, Limits limits) {
        this.scheduler = scheduler;
        this.name = name;
        this.id = scheduler.register(this);
        this.clockOffsetNs = clockOffsetNs;
        this.limits = limits;
        this.random = scheduler.random().split();
        this.originNs = id == 0 ? 0 : random.nextLong(-1L << 50, 1L << 50); // the JDK promises no origin either
        this.timers = new SimulatedExecutor(this, "timers", 1);
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public String name() {
        return name;
    }

    int id() {
        return id;
    }

    // ---- signals ----

    public boolean isAlive() {
        return isAlive;
    }

    /** Whether its tasks run. */
    public boolean isRunning() {
        return isAlive && pauses == 0;
    }

    /** Like SIGSTOP. Each call needs a {@link #resume}. */
    public void pause() {
        pauses++;
    }

    public void resume() {
        if (--pauses == 0) {
            // All threads wake at once, in any order.
            for (Event event : deferred) {
                scheduler.after(random.nextLong(200_000), () -> scheduler.requeue(event));
            }
            deferred.clear();
        }
    }

    /** Like SIGKILL. */
    public void kill() {
        if (isAlive) {
            isAlive = false;
            deferred.clear();
            atDeath.forEach(Runnable::run);
            atDeath.clear();
            waits.forEach(Wait::abort);
        }
    }

    /** Adds what the operating system does when the process ends. */
    public void atDeath(Runnable action) {
        atDeath.add(action);
    }

    /** Returns whether the event may run now. It keeps the event while the process is paused. */
    boolean admits(Event event) {
        if (isAlive && pauses > 0) {
            deferred.add(event);
        }
        return isRunning();
    }

    // ---- clocks, chance and sizes ----

    @Override
    public long nanoTime() {
        return originNs + scheduler.readClock();
    }

    @Override
    public long wallMs() {
        return Math.floorDiv(wallMicros(), 1000);
    }

    @Override
    public long wallMicros() {
        return EPOCH_MS * 1000 + Math.floorDiv(scheduler.readClock() + clockOffsetNs.getAsLong(), 1000);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public RandomGenerator secureRandom() {
        return random;
    }

    @Override
    public int limit(String limitName, int usual, int least) {
        return limits.limit(limitName, usual, least);
    }

    @Override
    public Heap heap() {
        return new SimulatedFacts(id);
    }

    @Override
    public ProcessFacts process() {
        return new SimulatedFacts(id);
    }

    // ---- threads ----

    @Override
    public int processors() {
        return PROCESSORS;
    }

    public SimulatedThread newThread(String threadName) {
        return new SimulatedThread(this, threadName);
    }

    @Override
    public Worker start(ThreadOptions thread, Agent agent) {
        return new SimulatedWorker(newThread(thread.name()), agent);
    }

    @Override
    public Worker spawn(ThreadOptions thread, Runnable task) {
        return start(thread, () -> {
            task.run();
            return Agent.END;
        });
    }

    @Override
    public ExecutorService newExecutor(String threadName, int threads) {
        return new SimulatedExecutor(this, threadName, threads);
    }

    @Override
    public ScheduledExecutorService newScheduler(String threadName) {
        return new SimulatedExecutor(this, threadName, 1);
    }

    @Override
    public Future<?> after(long delayNs, Runnable task) {
        return timers.schedule(task, delayNs, TimeUnit.NANOSECONDS);
    }

    // ---- waits ----

    @Override
    public boolean await(Blocker blocker, long timeoutNs) throws InterruptedException {
        throwIfInterrupted();
        boolean isDone = await(blocker, timeoutNs, true);
        if (!isDone) {
            throwIfInterrupted();
        }
        return isDone;
    }

    @Override
    public boolean awaitUninterruptibly(Blocker blocker, long timeoutNs) {
        return await(blocker, timeoutNs, false);
    }

    private boolean await(Blocker blocker, long timeoutNs, boolean isInterruptible) {
        boolean[] isDone = {test(blocker)
        }; // a blocker that has succeeded has taken something, so it is not asked again
        if (!isDone[0] && timeoutNs > 0) {
            suspend(timeoutNs, isInterruptible, () -> isDone[0] = test(blocker), wait -> {});
        }
        return isDone[0];
    }

    private static boolean test(Blocker blocker) {
        boolean isInterrupted = Thread.interrupted();
        try {
            return blocker.await(0, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException("a blocker was interrupted without waiting", e);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void sleep(long durationNs) throws InterruptedException {
        throwIfInterrupted();
        pause(durationNs);
        throwIfInterrupted();
    }

    @Override
    public void pause(long durationNs) {
        if (durationNs > 0 && !Thread.currentThread().isInterrupted()) {
            suspend(durationNs, true, null, wait -> {});
        }
    }

    /** A task that waits again after the death of its process has caught the {@link ProcessDeath}. */
    private void throwIfInterrupted() throws InterruptedException {
        if (Thread.interrupted() || !isAlive && ++waitsAfterDeath % 2 == 0) {
            throw new InterruptedException();
        }
    }

    /**
     * Suspends the current task in a call of the operating system, which no interrupt ends.
     *
     * @param device gets the wait, so that it can end it before the timeout
     */
    public void awaitDevice(long timeoutNs, Consumer<Wait> device) {
        suspend(timeoutNs, false, null, device);
    }

    private void suspend(
            long timeoutNs, boolean isInterruptible, @Nullable BooleanSupplier condition, Consumer<Wait> device) {
        scheduler.check();
        SimulatedThread thread = requireNonNull(scheduler.currentThread(), "an event of a device must not wait");
        if (thread.process() != this) {
            throw new IllegalStateException(thread + " waits with the runtime of " + name);
        }
        throwIfDead();
        if (!thread.mayWait()) {
            scheduler.fail("The event loop " + thread + " blocks", new Throwable("the stack of the event loop"));
        }
        Wait wait = new Wait(this, scheduler.runningCarrier(), isInterruptible, condition);
        wait.endAfter(timeoutNs);
        device.accept(wait);
        waits.add(wait);
        try {
            scheduler.suspend(wait);
        } finally {
            waits.remove(wait);
        }
        throwIfDead();
    }

    private void throwIfDead() {
        if (!isAlive) {
            throw new ProcessDeath();
        }
    }

    void testConditions() {
        for (int i = 0; i < waits.size() && isRunning(); i++) {
            Wait wait = waits.get(i);
            if (wait.condition != null && !wait.isOver() && wait.condition.getAsBoolean()) {
                wait.end();
            }
        }
    }
}
