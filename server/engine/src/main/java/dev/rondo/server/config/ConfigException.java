package dev.rondo.server.config;

import static java.util.Objects.requireNonNull;

/** An unknown directive or an invalid value. The message is a sentence for the user. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message);
    }

    @Override
    public String getMessage() {
        return requireNonNull(super.getMessage());
    }
}
