package dev.rondo.compat.simulation.kernel;

import org.jspecify.annotations.Nullable;

/** The simulation can't go on. It is thrown to the thread that has created the {@link Scheduler}. */
public final class SimulationFailure extends AssertionError {

    private static final long serialVersionUID = 1;

    SimulationFailure(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** The driver can get a failure again while it cleans up, and an exception can't suppress itself. */
    SimulationFailure copy() {
        return new SimulationFailure(String.valueOf(getMessage()), getCause());
    }
}
