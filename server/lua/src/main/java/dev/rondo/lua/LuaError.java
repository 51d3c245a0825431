package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/**
 * An error in a script. It can have any value. Mostly the value is a message that begins with the position of the
 * function that made a wrong call. There is no stack trace, because the error is a mistake of the script and not a
 * fault.
 */
public final class LuaError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The position that must still be added before the message. */
    private enum Prefix {
        NONE,
        /** The position of the current Lua function. */
        PLACE,
        /** The position of the current Lua function, unless a host function runs. */
        PLACE_UNLESS_IN_HOST
    }

    private final boolean isFinal;
    private Prefix prefix;
    private transient @Nullable Object value;
    private String places = ""; // must still be added before the message
    private String source = "";
    private int line;

    private LuaError(@Nullable Object value, Prefix prefix, boolean isFinal) {
        super(null, null, false, false);
        this.value = value;
        this.prefix = prefix;
        this.isFinal = isFinal;
    }

    /** Creates an error with any value. */
    public static LuaError of(@Nullable Object value) {
        return new LuaError(value, Prefix.NONE, false);
    }

    /** Creates an error of a host function. The message gets the position of the function's call as a prefix. */
    public static LuaError placed(String message) {
        return new LuaError(LuaString.of(message), Prefix.PLACE, false);
    }

    /** Creates an error of one of Lua's own operations. It can occur in scripts and in host functions. */
    static LuaError ofOperation(String message) {
        return new LuaError(LuaString.of(message), Prefix.PLACE_UNLESS_IN_HOST, false);
    }

    /** Creates an error with a message and no position. */
    public static LuaError bare(String message) {
        return of(LuaString.of(message));
    }

    /** Creates an error that ends the script. The script can't catch it. */
    public static LuaError ending(@Nullable Object value) {
        return new LuaError(value, Prefix.NONE, true);
    }

    public @Nullable Object value() {
        if (!places.isEmpty()) {
            value = LuaString.of(places + value);
            places = "";
        }
        return value;
    }

    /** Returns the name of the chunk that raised the error; "" if no script did. */
    public String source() {
        return source;
    }

    /** Returns the line that raised the error. */
    public int line() {
        return line;
    }

    /** Whether the error ends the script. Code that catches such an error must throw it again. */
    public boolean isFinal() {
        return isFinal;
    }

    /** Called when the error leaves a host function. */
    void raisedInHost() {
        if (prefix == Prefix.PLACE_UNLESS_IN_HOST) {
            prefix = Prefix.NONE;
        }
    }

    /** Records where the error was raised. Only the first position counts. */
    void raisedIn(@Nullable Frame frame) {
        if (prefix != Prefix.NONE) {
            prefix = Prefix.NONE;
            value = LuaString.of((frame == null ? "" : frame.place()) + value);
        }
        if (source.isEmpty() && frame != null) {
            source = frame.prototype.source;
            line = frame.line();
        }
    }

    /** Called when a function from {@code coroutine.wrap} passes the error on. A long message is not copied here. */
    void raisedAgainIn(Frame frame) {
        if (value instanceof LuaString && !isFinal) {
            places = frame.place() + places;
            source = frame.prototype.source;
            line = frame.line();
        }
    }

    @Override
    public String getMessage() {
        return String.valueOf(value());
    }
}
