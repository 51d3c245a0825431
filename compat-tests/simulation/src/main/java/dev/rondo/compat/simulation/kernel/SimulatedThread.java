package dev.rondo.compat.simulation.kernel;

import org.jspecify.annotations.Nullable;

/** A thread as a node sees it. It runs one task at a time, each on the carrier that has the baton then. */
public final class SimulatedThread {

    private final SimulatedProcess process;
    private final String name;

    private @Nullable Carrier carrier; // null between tasks
    private boolean isInterrupted; // between tasks
    private boolean mayWait = true;

    SimulatedThread(SimulatedProcess process, String name) {
        this.process = process;
        this.name = name;
    }

    public SimulatedProcess process() {
        return process;
    }

    /** Makes the simulation fail if a task of this thread ever waits. */
    public SimulatedThread neverWaiting() {
        mayWait = false;
        return this;
    }

    boolean mayWait() {
        return mayWait;
    }

    public boolean isCurrent() {
        return process.scheduler().currentThread() == this;
    }

    /** Runs a task after a delay. The caller must see to it that the previous task has ended by then. */
    public Event runAfter(long delayNs, Runnable task) {
        return process.scheduler().add(delayNs, process, null, () -> run(task));
    }

    private void run(Runnable task) {
        carrier = process.scheduler().begin(this);
        if (isInterrupted) {
            isInterrupted = false;
            Thread.currentThread().interrupt();
        }
        try {
            task.run();
        } finally {
            carrier = null;
        }
    }

    void interrupt() {
        if (carrier == null) {
            isInterrupted = true;
        } else {
            carrier.interrupt();
        }
    }

    @Override
    public String toString() {
        return process.name() + " " + name;
    }
}
