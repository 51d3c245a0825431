package dev.rondo.server.rdb;

/** Bytes that are not in the RDB format, or that can't be read. */
public final class RdbFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    public RdbFormatException(String message) {
        super(message);
    }

    public RdbFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
