package dev.rondo.runtime;

/**
 * How a thread is made.
 *
 * @param isDaemon whether the JVM may end while the thread runs
 * @param stackBytes 0 for the JVM's default
 */
public record ThreadOptions(String name, boolean isDaemon, long stackBytes) {

    /** A daemon thread with the usual stack. */
    public static ThreadOptions named(String name) {
        return new ThreadOptions(name, true, 0);
    }

    /** A thread that the JVM waits for. */
    public static ThreadOptions keepingJvm(String name) {
        return new ThreadOptions(name, false, 0);
    }

    public ThreadOptions withStack(long bytes) {
        return new ThreadOptions(name, isDaemon, bytes);
    }
}
