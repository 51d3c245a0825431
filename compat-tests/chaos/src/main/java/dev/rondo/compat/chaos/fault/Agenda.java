package dev.rondo.compat.chaos.fault;

import dev.rondo.compat.checks.fault.FaultKind;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides which faults happen, in which order, and how. For one thread. */
public interface Agenda {
    /** Time in milliseconds to leave the cluster alone before the next fault. */
    long pauseMs();

    /** Returns the kind of the next fault, or null if there are no more. */
    @Nullable FaultKind next();

    /** Notes a fault, causes it and ends it. The cluster may still be recovering when this method returns. */
    void run(FaultKind kind);

    /** How long the cluster must stay whole before the fault counts as over. Some faults are noticed late. */
    Duration calm();
}
