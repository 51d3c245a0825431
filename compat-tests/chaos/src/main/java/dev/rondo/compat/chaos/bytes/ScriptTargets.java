package dev.rondo.compat.chaos.bytes;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.scripting.Interpreter;
import dev.rondo.server.scripting.Script;
import dev.rondo.server.scripting.ScriptCache;
import dev.rondo.server.scripting.ScriptException;
import dev.rondo.server.scripting.ScriptHost;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs scripts from clients, and the modules to which scripts pass bytes. Confined to one thread. */
final class ScriptTargets {
    private static final int MAX_MS = 20;
    /** Time limit for a few scripts. They run long enough to fill the heap if nothing stops them. */
    private static final int LONG_MS = 1000;

    private static final int SCRIPTS_PER_LONG_ONE = 100;
    /** Calls a module of Redis's scripts. If the called function has an inverse, the result is passed to it. */
    private static final String CALLS = """
            local kind, rest = string.byte(ARGV[1]), string.sub(ARGV[1], 2)
            local line = string.find(rest, '\\n', 1, true) or #rest + 1
            local first, second = string.sub(rest, 1, line - 1), string.sub(rest, line + 1)
            if kind == 106 then return cjson.encode(cjson.decode(rest))
            elseif kind == 109 then return cmsgpack.pack(cmsgpack.unpack(rest))
            elseif kind == 115 then return struct.pack(first, struct.unpack(first, second))
            elseif kind == 102 then return string.format(first, second, #second, second)
            elseif kind == 112 then return string.gsub(second, first, '%0%1')
            elseif kind == 110 then return tostring(tonumber(rest)) end
            """;

    private final ScheduledExecutorService killer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "killer");
        thread.setDaemon(true);
        return thread;
    });

    private final Interpreter interpreter = Interpreter.forScripts(NodeRuntime.system());
    private final DataCommands commands;
    private final Script calls;
    private long endNs;

    private final ScriptHost host = new ScriptHost() {
        @Override
        public @Nullable String call(byte[][] command, ReplyWriter reply) {
            byte[] answer = commands.run(command);
            if (answer == null) {
                return "ERR Unknown Redis command called from script";
            }
            reply.raw(answer);
            return null;
        }

        @Override
        public boolean mayRun(byte[][] command) {
            return true;
        }

        @Override
        public void begins(Runnable look) {
            killer.schedule(look, endNs - System.nanoTime() + 1, TimeUnit.NANOSECONDS);
        }

        @Override
        public boolean isKilled() {
            return System.nanoTime() - endNs > 0;
        }
    };

    ScriptTargets(DataCommands commands) {
        this.commands = commands;
        try {
            calls = new ScriptCache().define(Ascii.bytes(CALLS), true);
        } catch (ScriptException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Compiles and runs a script. Kills the script after {@link #MAX_MS}. */
    void run(byte[] input) throws ScriptException {
        run(new ScriptCache().define(input, true), new byte[0], MAX_MS);
    }

    /** Runs the script that {@link HostileScript} generates from the input. */
    void runHostile(byte[] input) {
        String script = HostileScript.of(input);
        try {
            boolean isLong = input.length % SCRIPTS_PER_LONG_ONE == 0;
            run(new ScriptCache().define(Ascii.bytes(script), true), new byte[0], isLong ? LONG_MS : MAX_MS);
        } catch (ScriptException | RuntimeException | Error e) {
            throw new AssertionError(script, e);
        }
    }

    void callModule(byte[] input) {
        run(calls, input, MAX_MS);
    }

    private void run(Script script, byte[] argument, int maxMs) {
        endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxMs);
        byte[][] arguments = {{}, {}, {}, argument};
        interpreter.run(script, arguments, 0, host, new ReplyWriter());
    }
}
