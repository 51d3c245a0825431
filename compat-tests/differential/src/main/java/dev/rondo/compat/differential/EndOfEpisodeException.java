package dev.rondo.compat.differential;

import org.jspecify.annotations.Nullable;

/** A known difference makes the rest of an episode incomparable. The message has the reason. */
final class EndOfEpisodeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    EndOfEpisodeException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
