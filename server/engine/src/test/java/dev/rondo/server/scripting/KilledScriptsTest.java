package dev.rondo.server.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.Ascii;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No script can catch SCRIPT KILL, or work where the interpreter does not look for it. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KilledScriptsTest {
    private final Evaluation lua = new Evaluation((command, reply) -> {
        this.lua.killAtOnce();
        reply.bulk("killed during this command");
        return null;
    });

    /** The results are those of redis-server. */
    @Test
    void coroutinesAreNestedAtMost200Deep() {
        String reply = lua.eval("local function f() return coroutine.wrap(f)() end return f()");
        assertTrue(reply.contains("user_script:1: C stack overflow"), reply);

        assertEquals("$23|C stack overflow200dead|", lua.eval("""
                local n = 0
                local function f()
                  n = n + 1
                  local inner = coroutine.create(f)
                  local ok, result = coroutine.resume(inner)
                  return ok and result or result .. n .. coroutine.status(inner)
                end
                return f()"""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis.pcall('GET') return 1",
                "while true do redis.pcall('GET') end",
                "pcall(redis.call, 'GET') return 1",
                "xpcall(error, function() redis.call('GET') end) return 1",
                "coroutine.resume(coroutine.create(function() redis.call('GET') end)) return 1",
                "load(function() redis.call('GET') end) return 1"
            })
    void theKillCannotBeCaught(String script) {
        assertKilled(lua.eval(script));
    }

    /** Each of these takes few steps before its long work. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "local t = {} for i = 1, 1000 do t[i] = 1 table.foreachi(t, math.randomseed) end",
                "local t = {} for i = 1, 1000 do t[i] = 1 table.foreachi(t, function() end) end",
                "local t = {} setmetatable(t, {__index = function(_, k)"
                        + " return k > 0 and t[k - 1] + t[k - 1] or 1 end}) return t[20]",
                "local function f(n) if n > 0 then for _ in f, n - 1 do end for _ in f, n - 1 do end end end f(20)"
            })
    void allWorkTakesSteps(String script) {
        lua.kill();

        assertKilled(lua.eval(script));
    }

    @Test
    void aLibraryWithSlowStepsIsStoppedWhileItLoads() {
        byte[] code = Ascii.bytes("local s = ('x'):rep(5e7) while true do ('y'):match(s) end");

        ScriptException refusal = assertThrows(
                ScriptException.class,
                () -> Interpreter.forFunctions(NodeRuntime.system()).loadLibrary(code, 0, Interpreter.MAX_LOADING_MS));
        assertTrue(refusal.getMessage().contains("FUNCTION LOAD timeout"), refusal.getMessage());
    }

    private static void assertKilled(String reply) {
        assertTrue(reply.contains(Interpreter.KILLED), reply);
    }
}
