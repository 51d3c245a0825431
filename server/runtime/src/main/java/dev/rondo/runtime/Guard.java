package dev.rondo.runtime;

import org.slf4j.Logger;

/**
 * Runs work that must neither end its thread nor fail silently, whatever it throws. The thread survives even if there
 * is not enough memory to log the failure. Thread-safe.
 */
public final class Guard {
    private Guard() {}

    /**
     * Runs the work. Returns false if it failed.
     *
     * @param failure the log message for a failure
     */
    public static boolean run(Logger log, String failure, Runnable work) {
        try {
            work.run();
            return true;
        } catch (RuntimeException | Error e) {
            tell(log, failure, e);
            return false;
        }
    }

    /** Logs a failure. Throws nothing. */
    public static void tell(Logger log, String failure, Throwable cause) {
        try {
            log.error(failure, cause);
        } catch (RuntimeException | Error e) {
            // no memory left to log it
        }
    }
}
