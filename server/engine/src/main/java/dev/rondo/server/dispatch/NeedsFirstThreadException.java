package dev.rondo.server.dispatch;

import dev.rondo.server.command.RetryCommandException;

/** Ends a script before it begins, because it must run on the script thread that may touch several slots. */
final class NeedsFirstThreadException extends RetryCommandException {
    private static final long serialVersionUID = 1L;

    NeedsFirstThreadException() {
        super("the script may touch several slots");
    }
}
