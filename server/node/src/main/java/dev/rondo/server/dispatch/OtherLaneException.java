package dev.rondo.server.dispatch;

import dev.rondo.server.command.RetryCommandException;

/** Ends a script before it begins, because it must run on the lane for scripts that may touch several slots. */
final class OtherLaneException extends RetryCommandException {
    private static final long serialVersionUID = 1L;

    OtherLaneException() {
        super("the script may touch several slots");
    }
}
