package dev.rondo.server.persistence.aof.file;

import static java.util.Objects.requireNonNull;

/** The bytes at the current place are not what an AOF has there. {@link AofReader} decides what this means. */
final class UnreadableException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isCut;

    /**
     * @param isCut whether a writer that was stopped in the middle explains it
     */
    UnreadableException(String message, boolean isCut) {
        super(message);
        this.isCut = isCut;
    }

    boolean isCut() {
        return isCut;
    }

    @Override
    public String getMessage() {
        return requireNonNull(super.getMessage());
    }
}
