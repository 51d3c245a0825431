package dev.rondo.runtime;

/** The two clocks of a node. Thread-safe. */
public interface Clocks {

    /** The clock for durations, like {@link System#nanoTime}. Only differences between its readings have a meaning. */
    long nanoTime();

    /** Unix time in milliseconds. It can jump in both directions. */
    long wallMs();

    /** Like {@link #wallMs}, in microseconds. */
    long wallMicros();
}
