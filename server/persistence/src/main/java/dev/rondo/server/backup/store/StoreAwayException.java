package dev.rondo.server.backup.store;

import java.io.IOException;

/** A store does not answer, or reports a fault of its own. Unlike a refusal, this can pass without any change. */
public final class StoreAwayException extends IOException {
    private static final long serialVersionUID = 1L;

    public StoreAwayException(String message, Throwable cause) {
        super(message, cause);
    }
}
