package dev.rondo.compat.chaos.load;

/**
 * An application with threads that write to all slots all the time, and go on after errors. The result is how long a
 * thread completes no write, for whatever reason.
 */
public interface WritingClient extends AutoCloseable {
    /**
     * The pauses since {@link #forget}.
     *
     * @param longestMs longest time in which one thread completed no write
     * @param presentMs time since the last write, of the thread that has waited longest
     * @param errors number of errors that the application saw
     */
    record Pause(double longestMs, double presentMs, int errors) {}

    /** The name for the results. */
    String name();

    /** Starts to write. */
    void start();

    /** Discards everything measured so far. */
    void forget();

    /** What was measured so far. */
    Pause pause();

    @Override
    void close();
}
