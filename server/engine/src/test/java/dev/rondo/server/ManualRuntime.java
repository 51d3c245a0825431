package dev.rondo.server;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Heap;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ProcessFacts;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.runtime.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A runtime for the test of one class: the test has the clock for durations, and runs the steps of the agents. */
public final class ManualRuntime implements NodeRuntime {

    private final NodeRuntime real = NodeRuntime.system();
    private final LongSupplier nanoTime;
    private final List<Agent> agents = new ArrayList<>();
    private final boolean startsAgents;
    private final Map<String, Integer> limits = new HashMap<>();
    private @Nullable Executor tasks;

    private ManualRuntime(LongSupplier nanoTime, boolean startsAgents) {
        this.nanoTime = nanoTime;
        this.startsAgents = startsAgents;
    }

    /** Agents make no step by themselves. */
    public static ManualRuntime stepped(LongSupplier nanoTime) {
        return new ManualRuntime(nanoTime, false);
    }

    /** Agents run on real threads. */
    public static ManualRuntime withClock(LongSupplier nanoTime) {
        return new ManualRuntime(nanoTime, true);
    }

    /** Passes the tasks of all new executors to the test. */
    public ManualRuntime runningTasksOn(Executor executor) {
        tasks = executor;
        return this;
    }

    /** Replaces the usual value of a limit. */
    public ManualRuntime withLimit(String name, int value) {
        limits.put(name, value);
        return this;
    }

    /** The agents that have not ended, in the order of their start. */
    public List<Agent> agents() {
        return List.copyOf(agents);
    }

    /** Runs one step. Returns whether the agent wants the next one at once. */
    public boolean step(Agent agent) {
        long waitNs = agent.step();
        if (waitNs == Agent.END) {
            agents.remove(agent);
        }
        return waitNs == 0;
    }

    @Override
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    @Override
    public Worker start(ThreadOptions thread, Agent agent) {
        if (startsAgents) {
            return real.start(thread, agent);
        }
        agents.add(agent);
        return new Worker() {
            @Override
            public void wake() {}

            @Override
            public void interrupt() {}

            @Override
            public boolean isAlive() {
                return agents.contains(agent);
            }

            @Override
            public boolean isCurrent() {
                return false;
            }

            @Override
            public boolean awaitEnd(long timeoutNs) {
                return !isAlive();
            }
        };
    }

    @Override
    public long wallMs() {
        return real.wallMs();
    }

    @Override
    public long wallMicros() {
        return real.wallMicros();
    }

    @Override
    public RandomGenerator random() {
        return real.random();
    }

    @Override
    public RandomGenerator secureRandom() {
        return real.secureRandom();
    }

    @Override
    public Heap heap() {
        return real.heap();
    }

    @Override
    public int limit(String name, int usual, int least) {
        return limits.getOrDefault(name, real.limit(name, usual, least));
    }

    @Override
    public int processors() {
        return real.processors();
    }

    @Override
    public Worker spawn(ThreadOptions thread, Runnable task) {
        return real.spawn(thread, task);
    }

    @Override
    public ExecutorService newExecutor(String name, int threads) {
        Executor ofTest = tasks;
        if (ofTest == null) {
            return real.newExecutor(name, threads);
        }
        return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>()) {
            @Override
            public void execute(Runnable task) {
                ofTest.execute(task);
            }
        };
    }

    @Override
    public ScheduledExecutorService newScheduler(String name) {
        return real.newScheduler(name);
    }

    @Override
    public Future<?> after(long delayNs, Runnable task) {
        return real.after(delayNs, task);
    }

    @Override
    public boolean await(Blocker blocker, long timeoutNs) throws InterruptedException {
        return real.await(blocker, timeoutNs);
    }

    @Override
    public boolean awaitUninterruptibly(Blocker blocker, long timeoutNs) {
        return real.awaitUninterruptibly(blocker, timeoutNs);
    }

    @Override
    public void sleep(long durationNs) throws InterruptedException {
        real.sleep(durationNs);
    }

    @Override
    public void pause(long durationNs) {
        real.pause(durationNs);
    }

    @Override
    public ProcessFacts process() {
        return real.process();
    }
}
