package dev.rondo.server.dispatch;

import dev.rondo.server.commit.CommitMode;

/**
 * Makes and recognizes the errors of commands that may have taken effect, unlike {@link RetryableErrors}. Errors are
 * given without their leading '-'. Pure functions.
 */
public final class PartialErrors {
    private static final String OF_FLUSH = "ERR Only some slots were emptied: ";
    private static final String OF_PARTS = "PARTIAL A part of the command has taken effect, and another has failed: ";

    private PartialErrors() {}

    /** For FLUSHALL or FLUSHDB on one node, if it fails after its first slot. */
    static String ofFlush(String cause) {
        return wrap(OF_FLUSH, cause);
    }

    /** For a command that a gateway has sent in several parts. */
    public static String ofParts(String cause) {
        return wrap(OF_PARTS, cause);
    }

    private static String wrap(String beginning, String cause) {
        return beginning + cause.replace(CommitMode.NOTHING_CHANGED, "");
    }

    /** Whether the error of a node says that its part may have taken effect. */
    public static boolean admitsChanges(String error) {
        return error.contains(CommitMode.MAY_OR_MAY_NOT) || error.startsWith(OF_FLUSH);
    }
}
