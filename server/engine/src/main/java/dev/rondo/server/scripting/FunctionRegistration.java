package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.Closure;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import dev.rondo.server.resp.Ascii;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code redis.register_function}: collects the functions of a library while its code runs. Each interpreter
 * has its own instance.
 */
final class FunctionRegistration {
    private @Nullable Map<String, LibraryFunction> functions; // null while no library is loaded

    void begin() {
        functions = new LinkedHashMap<>();
    }

    /** Ends the loading of a library and returns the functions that it has registered. */
    Map<String, LibraryFunction> end() {
        Map<String, LibraryFunction> registered = functions == null ? Map.of() : functions;
        functions = null;
        return registered;
    }

    @Nullable Object[] register(Arguments call) {
        if (functions == null) {
            throw ErrorTable.raised("redis.register_function can only be called on FUNCTION LOAD command");
        }
        if (call.count() < 1 || call.count() > 2) {
            throw ErrorTable.raised("wrong number of arguments to redis.register_function");
        }
        LibraryFunction function = call.count() == 1 ? named(call.get(1)) : positional(call);
        if (!FunctionLibrary.isName(function.name())) {
            throw ErrorTable.raised(FunctionLibrary.badName());
        }
        if (functions.containsKey(function.name())) {
            throw ErrorTable.raised("Function already exists in the library");
        }
        functions.put(function.name(), function);
        return Arguments.nothing();
    }

    private static LibraryFunction positional(Arguments call) {
        LuaString name = VirtualMachine.toLuaString(call.get(1));
        if (name == null) {
            throw ErrorTable.raised("first argument to redis.register_function must be a string");
        }
        if (!VirtualMachine.isFunction(call.get(2))) {
            throw ErrorTable.raised("second argument to redis.register_function must be a function");
        }
        Closure code = VirtualMachine.toClosure(call.get(2));
        return new LibraryFunction(name.toString(), null, EnumSet.noneOf(ScriptFlag.class), code);
    }

    private static LibraryFunction named(@Nullable Object argument) {
        if (!(argument instanceof LuaTable table)) {
            throw ErrorTable.raised("calling redis.register_function with a single argument is only applicable to Lua"
                    + " table (representing named arguments).");
        }
        NamedArguments arguments = new NamedArguments();
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            LuaString name = VirtualMachine.toLuaString(table.keyAt(at));
            if (name == null) {
                throw ErrorTable.raised("named argument key given to redis.register_function is not a string");
            }
            arguments.read(Ascii.cString(name.bytes()).toLowerCase(Locale.ROOT), table.valueAt(at));
        }
        return arguments.function();
    }

    private static final class NamedArguments {
        private @Nullable String name;
        private byte @Nullable [] description;
        private Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
        private @Nullable Closure callback;

        void read(String key, @Nullable Object value) {
            switch (key) {
                case "function_name" -> name = Ascii.string(text(value, "function_name"));
                case "description" -> description = text(value, "description");
                case "callback" -> {
                    if (!VirtualMachine.isFunction(value)) {
                        throw ErrorTable.raised(
                                "callback argument given to redis.register_function must be a function");
                    }
                    callback = VirtualMachine.toClosure(value);
                }
                case "flags" -> flags = flags(value);
                default -> throw ErrorTable.raised("unknown argument given to redis.register_function");
            }
        }

        private static byte[] text(@Nullable Object value, String argument) {
            LuaString text = VirtualMachine.toLuaString(value);
            if (text == null) {
                throw ErrorTable.raised(argument + " argument given to redis.register_function must be a string");
            }
            return text.bytes();
        }

        private static Set<ScriptFlag> flags(@Nullable Object value) {
            if (!(value instanceof LuaTable table)) {
                throw ErrorTable.raised(
                        "flags argument to redis.register_function must be a table representing function flags");
            }
            Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
            for (int i = 1; table.get(i) != null; i++) {
                LuaString name = VirtualMachine.toLuaString(table.get(i));
                ScriptFlag flag = name == null
                        ? null
                        : ScriptFlag.of(Ascii.cString(name.bytes()).toLowerCase(Locale.ROOT));
                if (flag == null) {
                    throw ErrorTable.raised("unknown flag given");
                }
                flags.add(flag);
            }
            return flags;
        }

        LibraryFunction function() {
            if (name == null) {
                throw ErrorTable.raised("redis.register_function must get a function name argument");
            }
            if (callback == null) {
                throw ErrorTable.raised("redis.register_function must get a callback argument");
            }
            return new LibraryFunction(name, description, flags, callback);
        }
    }
}
