package dev.rondo.compat.chaos.fault;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides which faults happen, in which order, and how. For one thread. */
public interface Agenda {
    /** Time in milliseconds to leave the cluster alone before the next fault. */
    long pauseMs();

    /** Returns the next fault, or null if there are no more. */
    @Nullable Fault next();

    /** Causes the fault and ends it. The cluster may still be recovering when this method returns. */
    void run(Fault fault);

    /** How long the cluster must stay whole before the fault counts as over. Some faults are noticed late. */
    Duration calm();
}
