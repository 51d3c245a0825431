package dev.rondo.lua;

import static dev.rondo.lua.Arguments.nothing;
import static dev.rondo.lua.Arguments.results;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lua's basic functions, without those that reach outside or could look into other scripts. */
public final class BaseLibrary {
    private static final int MAX_BASE = 36;
    private static final LuaString TO_STRING = LuaString.of("__tostring");
    private static final LuaString PROTECTION = LuaString.of("__metatable");
    private static final List<String> COLLECTOR_OPTIONS =
            List.of("stop", "restart", "collect", "count", "step", "setpause", "setstepmul");
    private static final double DEFAULT_PERCENT = 200;

    private static final HostFunction NEXT = BaseLibrary::next;
    private static final HostFunction NEXT_ELEMENT = BaseLibrary::nextElement;

    private BaseLibrary() {}

    /** Adds the functions to a table of global variables. */
    public static void addTo(LuaTable globals) {
        globals.put("_VERSION", LuaString.of("Lua 5.1"));
        globals.put("pcall", ControlFunction.PCALL);
        globals.put("xpcall", ControlFunction.XPCALL);
        globals.put("next", NEXT);
        add(globals, "assert", BaseLibrary::check);
        add(globals, "error", BaseLibrary::error);
        add(globals, "select", BaseLibrary::select);
        add(globals, "type", call -> results(LuaString.of(Operations.typeName(call.any(1)))));
        add(globals, "tostring", call -> results(toText(call.machine(), call.any(1))));
        add(globals, "tonumber", BaseLibrary::toNumber);
        add(globals, "unpack", BaseLibrary::unpack);
        add(globals, "pairs", call -> results(NEXT, call.table(1), null));
        add(globals, "ipairs", call -> results(NEXT_ELEMENT, call.table(1), 0.0));
        add(globals, "rawequal", call -> results(Operations.isSame(key(call, 1), key(call, 2))));
        add(globals, "rawget", call -> results(call.table(1).get(key(call, 2))));
        add(globals, "rawset", BaseLibrary::rawSet);
        add(globals, "getmetatable", BaseLibrary::getMetatable);
        add(globals, "setmetatable", BaseLibrary::setMetatable);
        add(globals, "collectgarbage", BaseLibrary::collectGarbage);
        add(globals, "gcinfo", call -> results(kilobytes(call)));
        add(globals, "loadstring", call -> loadString(call, globals));
        add(globals, "load", call -> load(call, globals));
    }

    /** Adds a function to a table. */
    public static void add(LuaTable to, String name, HostFunction function) {
        to.put(name, function);
    }

    // ---- errors ----

    private static @Nullable Object[] check(Arguments call) {
        if (VirtualMachine.isTrue(call.any(1))) {
            return call.from(1);
        }
        throw LuaError.placed(call.get(2) == null ? "assertion failed!" : call.text(2));
    }

    private static @Nullable Object[] error(Arguments call) {
        int level = (int) call.integer(2, 1);
        Object value = call.get(1);
        LuaString message = VirtualMachine.toLuaString(value);
        if (message != null && level > 0) {
            value = LuaString.of(call.machine().place(level) + message);
        }
        throw LuaError.of(value);
    }

    // ---- values ----

    private static @Nullable Object[] select(Arguments call) {
        int count = call.count();
        if (call.get(1) instanceof LuaString text && text.length() > 0 && text.bytes()[0] == '#') {
            return results(count - 1.0);
        }
        int from = call.int32(1);
        if (from < 0) {
            from += count;
        } else if (from > count) {
            from = count;
        }
        if (from < 1) {
            throw call.bad(1, "index out of range");
        }
        return call.from(from + 1);
    }

    /** Converts a value to text like {@code tostring}. */
    private static @Nullable Object toText(VirtualMachine machine, @Nullable Object value) {
        LuaTable metatable = machine.metatable(value);
        Object metamethod = metatable == null ? null : metatable.get(TO_STRING);
        if (metamethod != null) {
            @Nullable Object[] results = machine.call(metamethod, value);
            return results.length == 0 ? null : results[0];
        }
        return plainText(value);
    }

    /** Converts a value to text like {@code tostring}, but ignores metatables. */
    public static LuaString plainText(@Nullable Object value) {
        LuaString text = VirtualMachine.toLuaString(value);
        if (text != null) {
            return text;
        }
        if (value == null || value instanceof Boolean) {
            return LuaString.of(value == null ? "nil" : value.toString());
        }
        int address = value == LightUserdata.NULL ? 0 : System.identityHashCode(value);
        String shown = address == 0 ? "(nil)" : String.format("0x%012x", 0x7f0000000000L + 16L * address);
        return LuaString.of(Operations.typeName(value) + ": " + shown);
    }

    /** Returns an argument that will be compared, and takes steps from the budget if it is a long string. */
    private static @Nullable Object key(Arguments call, int number) {
        Object value = call.any(number);
        call.machine().spendFor(value);
        return value;
    }

    private static @Nullable Object[] toNumber(Arguments call) {
        int base = (int) call.integer(2, 10);
        if (base == 10) {
            return results(VirtualMachine.toNumber(key(call, 1)));
        }
        byte[] text = call.bytes(1);
        if (base < 2 || base > MAX_BASE) {
            throw call.bad(2, "base out of range");
        }
        return results(unsigned(text, base));
    }

    /** Parses a number like C's strtoul. Returns null if there is none, or if anything but blanks follows it. */
    private static @Nullable Double unsigned(byte[] text, int base) {
        int at = NumberText.skipBlanks(text, 0);
        boolean isNegative = at < text.length && text[at] == '-';
        if (isNegative || at < text.length && text[at] == '+') {
            at++;
        }
        boolean isPrefixed = base == 16
                && at + 2 < text.length
                && text[at] == '0'
                && (text[at + 1] | 0x20) == 'x'
                && Character.digit(text[at + 2], base) >= 0;
        at += isPrefixed ? 2 : 0;
        int first = at;
        long value = 0;
        boolean overflows = false;
        while (at < text.length && text[at] > 0 && Character.digit(text[at], base) >= 0) {
            int digit = Character.digit(text[at], base);
            overflows |= Long.compareUnsigned(value, Long.divideUnsigned(-1 - digit, base)) > 0;
            value = value * base + digit;
            at++;
        }
        int end = NumberText.skipBlanks(text, at);
        if (at == first || end < text.length && text[end] != 0) {
            return null;
        }
        long result = overflows ? -1 : isNegative ? -value : value;
        return result >= 0 ? (double) result : (result >>> 1 | result & 1) * 2.0;
    }

    // ---- tables ----

    private static @Nullable Object[] next(Arguments call) {
        LuaTable table = call.table(1);
        int position = table.next(table.positionOf(call.get(2)));
        return position < 0 ? results((Object) null) : results(table.keyAt(position), table.valueAt(position));
    }

    private static @Nullable Object[] nextElement(Arguments call) {
        int element = call.int32(2) + 1;
        Object value = call.table(1).get(element);
        return value == null ? nothing() : results((double) element, value);
    }

    private static @Nullable Object[] unpack(Arguments call) {
        LuaTable table = call.table(1);
        int first = (int) call.integer(2, 1);
        int last = call.get(3) == null ? call.machine().length(table) : call.int32(3);
        if (first > last) {
            return nothing();
        }
        long count = (long) last - first + 1;
        if (count > Arguments.MAX_VALUES - call.count()) {
            throw LuaError.placed("too many results to unpack");
        }
        @Nullable Object[] values = new Object[(int) count];
        for (int i = 0; i < values.length; i++) {
            values[i] = table.get(first + i);
        }
        return values;
    }

    private static @Nullable Object[] rawSet(Arguments call) {
        LuaTable table = call.table(1);
        table.put(call.any(2), call.any(3));
        return results(table);
    }

    private static @Nullable Object[] getMetatable(Arguments call) {
        LuaTable metatable = call.machine().metatable(call.any(1));
        Object protection = metatable == null ? null : metatable.get(PROTECTION);
        return results(protection == null ? metatable : protection);
    }

    private static @Nullable Object[] setMetatable(Arguments call) {
        LuaTable table = call.table(1);
        Object metatable = call.get(2);
        if (call.isMissing(2) || metatable != null && !(metatable instanceof LuaTable)) {
            throw call.bad(2, "nil or table expected");
        }
        LuaTable before = table.metatable();
        if (before != null && before.get(PROTECTION) != null) {
            throw LuaError.placed("cannot change a protected metatable");
        }
        table.metatable((LuaTable) metatable);
        return results(table);
    }

    // ---- memory: the JVM collects garbage by itself ----

    private static @Nullable Object[] collectGarbage(Arguments call) {
        String option = call.get(1) == null ? "collect" : call.text(1);
        if (!COLLECTOR_OPTIONS.contains(option)) {
            throw call.bad(1, "invalid option '" + option + "'");
        }
        return switch (option) {
            case "count" -> results(kilobytes(call));
            case "step" -> results(true);
            case "setpause", "setstepmul" -> results(DEFAULT_PERCENT);
            default -> results(0.0);
        };
    }

    private static double kilobytes(Arguments call) {
        return MemoryGauge.measure(call.machine()) / 1024.0;
    }

    // ---- code ----

    private static @Nullable Object[] loadString(Arguments call, LuaTable globals) {
        LuaString source = call.string(1);
        String name = call.get(2) == null ? call.text(1) : call.text(2);
        return compile(call.machine(), source.bytes(), name, globals);
    }

    private static @Nullable Object[] compile(VirtualMachine machine, byte[] source, String name, LuaTable globals) {
        machine.beforeLongWork(source.length);
        machine.spend(source.length);
        try {
            return results(new Closure(Prototype.compile(source, 0, name, machine.thread().barriers + 1), globals));
        } catch (SyntaxError e) {
            return results(null, LuaString.of(String.valueOf(e.getMessage())));
        }
    }

    /** Loads a chunk from the pieces that a function returns, up to an empty or missing piece. */
    private static @Nullable Object[] load(Arguments call, LuaTable globals) {
        if (!Operations.isFunction(call.get(1))) {
            throw call.wrongType(1, "function");
        }
        String name = call.get(2) == null ? "=(load)" : call.text(2);
        LuaStringBuilder source = new LuaStringBuilder(call.machine());
        while (true) {
            @Nullable Object[] piece;
            try {
                piece = call.machine().call(call.get(1));
            } catch (LuaError e) {
                if (e.isFinal()) {
                    throw e;
                }
                return results(null, e.value());
            }
            Object value = piece.length == 0 ? null : piece[0];
            LuaString text = VirtualMachine.toLuaString(value);
            if (value != null && text == null) {
                return results(null, LuaString.of(call.machine().place(1) + "reader function must return a string"));
            }
            if (text == null || text.length() == 0) {
                return compile(call.machine(), source.build().bytes(), name, globals);
            }
            source.write(text.bytes());
        }
    }
}
