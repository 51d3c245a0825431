package dev.rondo.runtime;

/** The thread of an {@link Agent} or of one task. Thread-safe. */
public interface Worker {

    /** Lets another step of the agent begin as soon as possible. Cheap, and needs no memory. */
    void wake();

    /** Like {@link Thread#interrupt}. */
    void interrupt();

    boolean isAlive();

    /** Whether the caller runs on this thread. */
    boolean isCurrent();

    /**
     * Returns true as soon as the thread has ended, and false after the timeout. An interrupt does not end the wait.
     */
    boolean awaitEnd(long timeoutNs);
}
