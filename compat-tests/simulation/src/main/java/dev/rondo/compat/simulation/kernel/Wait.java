package dev.rondo.compat.simulation.kernel;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One wait of a task. It ends once: when it is told to, at its timeout, by an interrupt or by the death of its process.
 */
public final class Wait {

    private final SimulatedProcess process;
    private final Carrier carrier;
    private final boolean isInterruptible;

    /** Ends the wait as soon as it is true. It is tested after each task that may have changed it. */
    final @Nullable BooleanSupplier condition;

    private @Nullable Event resumption;
    private boolean isOver;

    Wait(SimulatedProcess process, Carrier carrier, boolean isInterruptible, @Nullable BooleanSupplier condition) {
        this.process = process;
        this.carrier = carrier;
        this.isInterruptible = isInterruptible;
        this.condition = condition;
    }

    void endAfter(long timeoutNs) {
        resumption = process.scheduler().resumeAfter(timeoutNs, process, carrier);
    }

    /** Lets the task go on after the time that it takes to wake a thread. */
    public void end() {
        if (!isOver) {
            over();
            endAfter(process.scheduler().wakeUpNs());
        }
    }

    void interrupted() {
        if (isInterruptible) {
            end();
        }
    }

    /** Lets the task go on, although its process is dead or paused. */
    void abort() {
        over();
        resumption = process.scheduler().resumeAfter(0, null, carrier);
    }

    boolean isOver() {
        return isOver;
    }

    void over() {
        isOver = true;
        if (resumption != null) {
            resumption.cancel();
        }
    }
}
