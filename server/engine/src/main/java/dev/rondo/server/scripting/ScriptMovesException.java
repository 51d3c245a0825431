package dev.rondo.server.scripting;

/**
 * Thrown when a script on an event loop must continue in another thread. A {@link ScriptHost} throws it if a command
 * would have to wait. The {@link Interpreter} throws it in that case, and if the script takes long.
 */
public final class ScriptMovesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ScriptMovesException() {
        super("the script goes on in another thread", null, false, false);
    }
}
