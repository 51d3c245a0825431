package dev.rondo.server.command;

/** Stops a command that must run again, later or in another thread. Has no stack trace, because it is not a fault. */
public abstract class RetryCommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RetryCommandException(String why) {
        super(why, null, false, false);
    }
}
