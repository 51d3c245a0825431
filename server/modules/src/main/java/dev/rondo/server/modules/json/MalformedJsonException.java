package dev.rondo.server.modules.json;

import java.util.Objects;

/** A document or path is invalid. The message is Redis's error reply. Has no stack trace, because it is no fault. */
final class MalformedJsonException extends Exception {
    private static final long serialVersionUID = 1L;

    MalformedJsonException(String message) {
        super(message, null, false, false);
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
