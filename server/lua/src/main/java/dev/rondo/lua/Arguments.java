package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/** The arguments of a call to a host function. Argument numbers start at 1, as in error messages. */
public final class Arguments {
    /** Maximum number of arguments and results of a host function, taken together, as in Lua 5.1. */
    public static final int MAX_VALUES = 8000;

    private static final Object[] NOTHING = {};

    private final VirtualMachine machine;
    private final @Nullable Frame caller; // null if the host is the caller
    private final @Nullable Object[] values;
    private final int from;
    private final int count;

    Arguments(VirtualMachine machine, @Nullable Frame caller, @Nullable Object[] values, int from, int count) {
        this.machine = machine;
        this.caller = caller;
        this.values = values;
        this.from = from;
        this.count = count;
    }

    public VirtualMachine machine() {
        return machine;
    }

    public int count() {
        return count;
    }

    /** Returns an argument; null if it is nil or missing. */
    public @Nullable Object get(int number) {
        return number <= count ? values[from + number - 1] : null;
    }

    public boolean isMissing(int number) {
        return number > count;
    }

    /** Returns all arguments from {@code number} on. */
    public @Nullable Object[] from(int number) {
        int length = Math.max(0, count - number + 1);
        @Nullable Object[] rest = new Object[length];
        if (length > 0) {
            System.arraycopy(values, from + number - 1, rest, 0, length);
        }
        return rest;
    }

    // ---- results ----

    public static @Nullable Object[] nothing() {
        return NOTHING;
    }

    /** Returns the given results as an array, for a function to return. */
    public static @Nullable Object[] results(@Nullable Object... results) {
        return results;
    }

    // ---- errors ----

    /** Creates an error that names the argument, and the function by the name that its caller uses. */
    public LuaError bad(int number, String reason) {
        VariableName name = caller == null ? null : caller.name(1);
        String function = name == null ? "?" : name.name();
        int shown = number;
        if (name != null && name.kind().equals("method")) {
            shown--;
            if (shown == 0) {
                return LuaError.placed("calling '" + function + "' on bad self (" + reason + ")");
            }
        }
        return LuaError.placed("bad argument #" + shown + " to '" + function + "' (" + reason + ")");
    }

    public LuaError wrongType(int number, String expected) {
        String got = isMissing(number) ? "no value" : VirtualMachine.typeName(get(number));
        return bad(number, expected + " expected, got " + got);
    }

    // ---- conversions ----

    /** Returns an argument of any type. It may be nil, but not missing. */
    public @Nullable Object any(int number) {
        if (isMissing(number)) {
            throw bad(number, "value expected");
        }
        return get(number);
    }

    /** Returns a string argument. A number is converted to a string as in Lua. */
    public LuaString string(int number) {
        LuaString string = VirtualMachine.toLuaString(get(number));
        if (string == null) {
            throw wrongType(number, "string");
        }
        return string;
    }

    public byte[] bytes(int number) {
        return string(number).bytes();
    }

    /** Returns a string argument up to its first zero byte. */
    public String text(int number) {
        return LuaString.cString(bytes(number));
    }

    /** Returns a number argument. A numeric string is converted to a number. */
    public double number(int number) {
        Object value = get(number);
        if (value instanceof Double already) {
            return already;
        }
        machine.spendFor(value);
        Double converted = VirtualMachine.toNumber(value);
        if (converted == null) {
            throw wrongType(number, "number");
        }
        return converted;
    }

    /** Returns a number argument as a 64-bit integer, converted as in C. */
    public long integer(int number) {
        return VirtualMachine.toLong(number(number));
    }

    public long integer(int number, long otherwise) {
        return get(number) == null ? otherwise : integer(number);
    }

    /** Returns the lower 32 bits of {@link #integer(int)}. */
    public int int32(int number) {
        return (int) integer(number);
    }

    public LuaTable table(int number) {
        if (get(number) instanceof LuaTable table) {
            return table;
        }
        throw wrongType(number, "table");
    }
}
