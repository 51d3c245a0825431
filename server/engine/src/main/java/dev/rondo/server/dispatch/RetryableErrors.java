package dev.rondo.server.dispatch;

import static dev.rondo.server.commit.CommitMode.NOTHING_CHANGED;

import dev.rondo.server.command.Errors;
import dev.rondo.server.commit.CommitMode;
import java.util.List;

/**
 * Recognizes the errors that mean that a request had no effect, and may be sent to another node or later. Errors are
 * given without their leading '-'. Pure functions.
 */
public final class RetryableErrors {
    private static final List<String> CODES = List.of(Errors.MOVED, "CLUSTERDOWN ", "ASK ", "TRYAGAIN ", "LOADING ");

    private RetryableErrors() {}

    /** For the error of a command. Here the error code is enough. */
    public static boolean isRefusal(String error) {
        return CODES.stream().anyMatch(error::startsWith);
    }

    /**
     * For the error of a script. A script can write, and then return an error with any code. So only the words of a
     * node count, and the client gets all other errors.
     */
    public static boolean isOfNode(String error, int slot) {
        return Errors.isMoved(error, slot)
                || error.equals(Errors.SLOT_NOT_SERVED)
                || error.equals(CommitMode.UNCONFIRMED_KEYSPACE)
                || error.equals(Errors.LOADING)
                || error.startsWith(CommitMode.LOG_FULL) // from the script's first write, with the place in the script
                || error.equals(Errors.BEHIND_ANOTHER)
                || error.startsWith("TRYAGAIN ") && error.endsWith(NOTHING_CHANGED);
    }
}
