package dev.rondo.server.resp;

/** A client sent bytes that break the protocol. The message is that of Redis. The connection must be closed. */
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean tooLarge;

    public ProtocolException(String message) {
        this(message, false);
    }

    private ProtocolException(String message, boolean tooLarge) {
        super("Protocol error: " + message, null, false, false);
        this.tooLarge = tooLarge;
    }

    /** For a well-formed request that is larger than a client may send. */
    public static ProtocolException tooLarge() {
        return new ProtocolException("too big request", true);
    }

    /** Whether the request was well-formed, but too large. */
    public boolean isTooLarge() {
        return tooLarge;
    }
}
