package dev.rondo.lua;

import static dev.rondo.lua.Arguments.results;

import java.util.Locale;

/** Lua's module coroutine. */
public final class CoroutineLibrary {
    private CoroutineLibrary() {}

    /** A new instance of the module. */
    public static LuaTable module() {
        LuaTable module = new LuaTable(0, 6);
        BaseLibrary.add(module, "create", call -> results(create(call)));
        module.put("resume", ControlFunction.RESUME);
        BaseLibrary.add(module, "running", call -> results(call.machine().running()));
        BaseLibrary.add(module, "status", CoroutineLibrary::status);
        BaseLibrary.add(module, "wrap", call -> results(new Coroutine.Wrapper(create(call))));
        module.put("yield", ControlFunction.YIELD);
        return module;
    }

    private static Coroutine create(Arguments call) {
        if (!(call.get(1) instanceof Closure body)) {
            throw call.bad(1, "Lua function expected");
        }
        Coroutine coroutine = new Coroutine();
        coroutine.body = body;
        return coroutine;
    }

    private static Object[] status(Arguments call) {
        if (call.get(1) instanceof Coroutine coroutine) {
            return results(LuaString.of(name(coroutine)));
        }
        throw call.bad(1, "coroutine expected");
    }

    /** Returns the status as scripts see it. */
    static String name(Coroutine coroutine) {
        return coroutine.status.name().toLowerCase(Locale.ROOT);
    }
}
