package dev.rondo.server.scripting;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Evaluates scripts in one interpreter, and shows their replies as they are on the wire. */
final class Evaluation {
    private final Interpreter interpreter = Interpreter.forScripts(NodeRuntime.system(), 64 << 20);
    private final ScriptHost host;
    private boolean killed;
    private Runnable look = () -> {};

    /** Commands are refused. */
    Evaluation() {
        this((command, reply) -> "Unknown Redis command called from script");
    }

    Evaluation(BiFunction<byte[][], ReplyWriter, @Nullable String> commands) {
        host = new ScriptHost() {
            @Override
            public @Nullable String call(byte[][] command, ReplyWriter reply) {
                return commands.apply(command, reply);
            }

            @Override
            public boolean mayRun(byte[][] command) {
                return true;
            }

            @Override
            public void begins(Runnable newLook) {
                look = newLook;
            }

            @Override
            public boolean isKilled() {
                return killed;
            }
        };
    }

    /** The next look at it ends the script. */
    void kill() {
        killed = true;
    }

    /** As SCRIPT KILL does while a script runs. */
    void killAtOnce() {
        kill();
        look.run();
    }

    void revive() {
        killed = false;
    }

    long memoryBytes() {
        return interpreter.memoryBytes();
    }

    /** The reply, with "|" for the end of a line. */
    String eval(String body, String... arguments) {
        ReplyWriter reply = new ReplyWriter();
        byte[][] all = new byte[3 + arguments.length][];
        for (int i = 0; i < arguments.length; i++) {
            all[3 + i] = Ascii.bytes(arguments[i]);
        }
        try {
            interpreter.run(Script.of("sha", Ascii.bytes(body)), all, 0, host, reply);
        } catch (ScriptException e) {
            reply.error("ERR " + e.getMessage());
        }
        return Ascii.string(reply.toByteArray()).replace("\r\n", "|");
    }
}
