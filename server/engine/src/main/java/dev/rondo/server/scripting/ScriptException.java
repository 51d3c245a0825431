package dev.rondo.server.scripting;

/** An invalid script, function library or call. The message is that of Redis, without an error code. */
public final class ScriptException extends Exception {
    private static final long serialVersionUID = 1L;

    public ScriptException(String message) {
        super(message, null, false, false);
    }
}
