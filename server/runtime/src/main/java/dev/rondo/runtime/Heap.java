package dev.rondo.runtime;

import java.util.function.LongConsumer;

/** The readings of the heap on which a node acts. They depend on the garbage collector. Thread-safe. */
public interface Heap {

    /** The bytes that are in use now, including garbage. */
    long usedBytes();

    /** The bytes that the JVM has taken from the operating system for the heap. */
    long committedBytes();

    /**
     * Calls the listener soon after each collection of all objects, with the bytes that it has left in use.
     *
     * @return ends the calls
     */
    Runnable afterFullCollections(LongConsumer listener);

    /** Creates a test for one thread at a time. */
    Probe newProbe();

    /** Finds out whether the heap is exhausted, without taking memory from other threads. */
    @FunctionalInterface
    interface Probe {

        /** Whether the JVM could not provide so many bytes now. Throws no {@link OutOfMemoryError}. */
        boolean lacks(long bytes);
    }
}
