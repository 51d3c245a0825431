package dev.rondo.runtime;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The clocks, threads, randomness and heap of one node. Thread-safe. */
public interface NodeRuntime extends Clocks, Threads, Waits {

    /** The runtime of a real node. Only the entry points of the program may ask for it. */
    static NodeRuntime system() {
        return SystemRuntime.INSTANCE;
    }

    /** Fast random numbers that need not be secret. The result is for the calling thread, and must not be kept. */
    RandomGenerator random();

    /** Like {@link #random}, but the caller may keep the result and use it on one thread at a time. */
    default SplittableRandom newRandom() {
        return new SplittableRandom(random().nextLong());
    }

    /** Random numbers for ids and secrets. Thread-safe. */
    RandomGenerator secureRandom();

    Heap heap();

    ProcessFacts process();

    /**
     * Returns a size or count whose exact value matters only for speed. A real node gets {@code usual}. A simulated one
     * may get a value down to {@code least}, so that little data reaches the code for much data.
     *
     * @param name the same name gives the same value on all nodes of a simulation
     */
    int limit(String name, int usual, int least);
}
