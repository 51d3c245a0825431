package dev.rondo.compat.simulation.kernel;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Worker;
import org.jspecify.annotations.Nullable;

/** Runs the steps of an agent as events. */
final class SimulatedWorker implements Worker {

    /** The time between two steps of a busy agent. */
    private static final long STEP_NS = 5_000;

    private final SimulatedThread thread;
    private final Scheduler scheduler;
    private final Agent agent;

    private @Nullable Event next; // null during a step
    private boolean isWoken;
    private boolean isAlive = true;

    SimulatedWorker(SimulatedThread thread, Agent agent) {
        this.thread = thread;
        this.scheduler = thread.process().scheduler();
        this.agent = agent;
        this.isWoken = true;
        this.next = thread.runAfter(scheduler.wakeUpNs(), this::step);
    }

    private void step() {
        next = null;
        isWoken = false;
        long waitNs = agent.step();
        if (waitNs == Agent.END) {
            isAlive = false;
        } else if (isWoken || waitNs <= 0) {
            isWoken = true;
            next = thread.runAfter(STEP_NS, this::step);
        } else {
            next = thread.runAfter(waitNs, this::step);
        }
    }

    @Override
    public void wake() {
        if (!isWoken) {
            isWoken = true;
            if (next != null) {
                next.cancel();
                next = thread.runAfter(scheduler.wakeUpNs(), this::step);
            }
        }
    }

    @Override
    public void interrupt() {
        thread.interrupt();
        wake();
    }

    @Override
    public boolean isAlive() {
        return isAlive;
    }

    @Override
    public boolean isCurrent() {
        return thread.isCurrent();
    }

    @Override
    public boolean awaitEnd(long timeoutNs) {
        return thread.process().awaitUninterruptibly((timeout, unit) -> !isAlive, timeoutNs);
    }
}
