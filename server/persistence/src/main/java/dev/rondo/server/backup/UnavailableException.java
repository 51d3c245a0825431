package dev.rondo.server.backup;

import java.io.IOException;

/** A node can't do its part of a backup at the moment. A later attempt may succeed, perhaps with other nodes. */
public final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnavailableException(String message) {
        super(message);
    }

    public UnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
