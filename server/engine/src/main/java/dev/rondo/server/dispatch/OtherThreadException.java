package dev.rondo.server.dispatch;

import dev.rondo.server.command.RetryCommandException;

/** Stops a script on an event loop that must continue in another thread. It continues where it stopped. */
final class OtherThreadException extends RetryCommandException {
    private static final long serialVersionUID = 1L;

    OtherThreadException() {
        super("the script goes on in another thread");
    }
}
