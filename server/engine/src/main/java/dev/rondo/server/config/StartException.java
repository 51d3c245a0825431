package dev.rondo.server.config;

/** Thrown if a node can't start. The message is one plain sentence for the user. */
public final class StartException extends Exception {
    private static final long serialVersionUID = 1L;

    public StartException(String sentence) {
        super(sentence);
    }

    public StartException(String sentence, Throwable cause) {
        super(sentence, cause);
    }

    /** For a cause that has the sentence as its message. */
    public StartException(Throwable cause) {
        super(cause.getMessage(), cause);
    }
}
