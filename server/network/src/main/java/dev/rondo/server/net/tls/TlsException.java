package dev.rondo.server.net.tls;

/** Keys, certificates or settings that can't be used. The message is a sentence for the user. */
public final class TlsException extends Exception {
    private static final long serialVersionUID = 1L;

    TlsException(String message) {
        super(message);
    }

    TlsException(String message, Throwable cause) {
        super(message, cause);
    }
}
