package dev.rondo.lua;

import dev.rondo.lua.library.MathLibrary;
import dev.rondo.lua.library.StringLibrary;
import dev.rondo.lua.library.TableLibrary;

/** Runs chunks of Lua source with the standard libraries, as scripts see them. */
final class Chunks {
    private final LuaTable globals = new LuaTable();
    private final VirtualMachine machine;

    Chunks() {
        this((machine, canMove, wantedBytes) -> {});
    }

    Chunks(Supervisor supervisor) {
        LuaTable strings = StringLibrary.module();
        LuaTable stringMetatable = new LuaTable();
        stringMetatable.put("__index", strings);
        machine = new VirtualMachine(supervisor, stringMetatable, Chunks::caught);
        BaseLibrary.addTo(globals);
        globals.put("string", strings);
        globals.put("table", TableLibrary.module());
        globals.put("math", MathLibrary.module());
        globals.put("coroutine", CoroutineLibrary.module());
        LuaTable whenMissing = new LuaTable();
        whenMissing.put("__index", (HostFunction) call -> {
            throw LuaError.placed("Script attempted to access nonexistent global variable '" + call.text(2) + "'");
        });
        globals.metatable(whenMissing);
        globals.readOnly(true);
    }

    /** As in Redis: the field "err" in place of a table that has it. */
    private static Object[] caught(Object error) {
        if (!(error instanceof LuaTable table)) {
            return Arguments.results(error);
        }
        Object text = table.get(LuaString.of("err"));
        return text instanceof LuaString ? Arguments.results(text) : Arguments.results(error, text);
    }

    /** Gives scripts another function, by a name of its own. */
    void add(String name, HostFunction function) {
        globals.readOnly(false);
        globals.put(name, function);
        globals.readOnly(true);
    }

    VirtualMachine machine() {
        return machine;
    }

    Closure compile(String source) throws SyntaxError {
        return new Closure(Prototype.compile(LuaString.of(source).bytes(), 0, "@user_script"), globals);
    }

    /** The first result as text, or the error. */
    String run(String source) {
        return run(source, false);
    }

    /** As the other, for a script that begins in a thread that it may have to leave. */
    String run(String source, boolean mayMove) {
        try {
            Closure chunk = compile(source);
            machine.mayMove(mayMove);
            Object[] results = call(chunk);
            return results.length == 0 ? "" : String.valueOf(results[0]);
        } catch (SyntaxError e) {
            return "SYNTAX " + e.getMessage();
        } catch (LuaError e) {
            return "ERROR " + e.getMessage();
        } finally {
            machine.reset();
        }
    }

    private Object[] call(Closure chunk) {
        try {
            return machine.call(chunk);
        } catch (ThreadSwitchException e) {
            machine.mayMove(false);
            return machine.resume();
        }
    }
}
