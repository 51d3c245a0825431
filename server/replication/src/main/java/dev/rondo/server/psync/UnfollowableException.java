package dev.rondo.server.psync;

import java.io.IOException;

/** The source has sent something that can't be applied. A new connection would not help. */
public final class UnfollowableException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnfollowableException(String sentence) {
        super(sentence);
    }

    public static UnfollowableException of(SourceCommand command) {
        return new UnfollowableException("the source has run " + command.name() + ", which can't be followed");
    }
}
