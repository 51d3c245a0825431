package dev.rondo.compat.simulation.kernel;

/**
 * Unwinds a task of a killed process, so that its thread can be used again. What the task does meanwhile has no effect:
 * the files, sockets and executors of the process are dead.
 */
final class ProcessDeath extends Error {

    private static final long serialVersionUID = 1;

    ProcessDeath() {
        super("the process was killed", null, false, false);
    }
}
