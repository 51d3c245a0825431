package dev.rondo.server.persistence.snapshot;

/** Thrown if a file contains something that this node can't load. The message completes "The file contains ...". */
public final class LoadException extends Exception {
    private static final long serialVersionUID = 1L;

    public LoadException(String content) {
        super(content);
    }
}
