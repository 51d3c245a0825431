package dev.rondo.lua;

/** An error in Lua source. The message begins with the position. */
public final class SyntaxError extends Exception {
    private static final long serialVersionUID = 1L;

    SyntaxError(String message) {
        super(message, null, false, false);
    }
}
