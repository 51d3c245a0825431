package dev.rondo.compat.simulation.kernel;

/** Answers {@link dev.rondo.runtime.NodeRuntime#limit}. */
@FunctionalInterface
public interface Limits {

    int limit(String name, int usual, int least);
}
