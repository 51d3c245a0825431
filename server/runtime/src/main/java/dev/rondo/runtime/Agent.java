package dev.rondo.runtime;

/**
 * Background work that is done in bounded steps, as by the agents of Aeron. Steps never overlap. If a step throws, the
 * failure is logged, and the next step follows after a short pause.
 */
@FunctionalInterface
public interface Agent {

    /** The result of the last step. */
    long END = Long.MIN_VALUE;

    /** The result of a step after which only {@link Worker#wake} brings more work. */
    long IDLE = Long.MAX_VALUE;

    /**
     * Does the work that is due.
     *
     * @return the nanoseconds until the next step, which can also come earlier; 0 or less for at once
     */
    long step();
}
