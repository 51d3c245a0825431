package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.HostFunction;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.ThreadSwitchException;
import dev.rondo.lua.VirtualMachine;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The module redis, with which scripts use the server. Each interpreter has its own instance. */
final class RedisLibrary {
    private static final Logger log = LoggerFactory.getLogger("dev.rondo.server.script.log");

    private static final int REPL_AOF = 1;
    private static final int REPL_REPLICA = 2;
    private static final int REPL_ALL = REPL_AOF | REPL_REPLICA;
    private static final String[] LEVELS = {"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"};
    /** A level of {@code redis.log}. SLF4J's own type for that is missing in version 1.7, which tests may have. */
    private record LogLevel(Predicate<Logger> isEnabled, BiConsumer<Logger, String> write) {}

    private static final LogLevel[] LOG_LEVELS = {
        new LogLevel(Logger::isTraceEnabled, Logger::trace),
        new LogLevel(Logger::isDebugEnabled, Logger::debug),
        new LogLevel(Logger::isInfoEnabled, Logger::info),
        new LogLevel(Logger::isWarnEnabled, Logger::warn)
    };

    private final ScriptLog scriptLog;
    private final ReplyWriter reply = new ReplyWriter(1024);
    private @Nullable ScriptHost host; // null while no script runs

    RedisLibrary(NodeRuntime runtime) {
        this.scriptLog = new ScriptLog(runtime::nanoTime);
    }

    /** Called when a script begins. The protocol is RESP2 at first. */
    void begin(ScriptHost newHost) {
        host = newHost;
        reply.resp3(false);
    }

    void end() {
        host = null;
        reply.reset();
    }

    /** Whether the script has selected RESP3. */
    boolean isResp3() {
        return reply.isResp3();
    }

    private ScriptHost host() {
        if (host == null) {
            throw new IllegalStateException("no script runs");
        }
        return host;
    }

    /** Creates the module for running scripts. */
    LuaTable module(boolean isEval) {
        Module module = withLog(new Module(0))
                .function("call", call -> call(call, true))
                .function("pcall", call -> call(call, false))
                .function("sha1hex", RedisLibrary::sha1)
                .function("error_reply", RedisLibrary::errorReply)
                .function("status_reply", RedisLibrary::statusReply)
                .function("setresp", this::setProtocol)
                .function("set_repl", RedisLibrary::setReplication)
                .function("acl_check_cmd", this::checkPermission)
                .constant("REPL_NONE", 0)
                .constant("REPL_AOF", REPL_AOF)
                .constant("REPL_SLAVE", REPL_REPLICA)
                .constant("REPL_REPLICA", REPL_REPLICA)
                .constant("REPL_ALL", REPL_ALL);
        if (isEval) {
            module.function("replicate_commands", call -> Arguments.results(true))
                    .function("breakpoint", call -> Arguments.results(false)) // there is no debugger
                    .function("debug", call -> Arguments.nothing());
        }
        return module.table();
    }

    /** Creates the module for the code of a library while it is loaded. */
    LuaTable loadingModule(HostFunction registerFunction) {
        return withLog(new Module(0))
                .function("register_function", registerFunction)
                .table();
    }

    /** Creates Valkey's module server from the module redis. */
    static LuaTable asServer(LuaTable redis) {
        LuaTable server = new Module(0)
                .constant("SERVER_NAME", "rondo")
                .constant("VALKEY_VERSION", "9.1.0")
                .constant("VALKEY_VERSION_NUM", 0x09_01_00)
                .table();
        for (int at = redis.next(-1); at >= 0; at = redis.next(at)) {
            server.put(redis.keyAt(at), redis.valueAt(at));
        }
        server.metatable(redis.metatable());
        return server.readOnly(true);
    }

    private Module withLog(Module module) {
        module.function("log", this::log);
        for (int level = 0; level < LEVELS.length; level++) {
            module.constant(LEVELS[level], level);
        }
        return module.constant("REDIS_VERSION", Version.REDIS).constant("REDIS_VERSION_NUM", Version.redisNumber());
    }

    // ---- commands ----

    /** Implements redis.call, which raises the errors of commands, and redis.pcall, which returns them. */
    private @Nullable Object[] call(Arguments call, boolean raises) {
        try {
            return Arguments.results(run(call, raises));
        } catch (LuaError e) {
            if (raises || e.isFinal() || !(e.value() instanceof LuaTable)) {
                throw e;
            }
            return Arguments.results(e.value());
        }
    }

    private @Nullable Object run(Arguments call, boolean raises) {
        byte[][] command = command(call);
        reply.reset();
        reply.clearError();
        String refusal;
        try {
            refusal = host().call(command, reply);
        } catch (ScriptMovesException e) {
            throw new ThreadSwitchException();
        }
        if (refusal != null) {
            throw LuaError.of(ErrorTable.ofCommand(ErrorTable.withCode(refusal)));
        }
        call.machine().beforeChange();
        Object value = ReplyParser.parse(call.machine(), reply);
        if (raises && reply.array()[0] == '-') {
            throw LuaError.of(value);
        }
        return value;
    }

    private static byte[][] command(Arguments call) {
        int count = call.count();
        if (count == 0) {
            throw ErrorTable.raised("Please specify at least one argument for this redis lib call");
        }
        byte[][] command = new byte[count][];
        for (int i = 0; i < count; i++) {
            Object argument = call.get(i + 1);
            if (argument instanceof LuaString string) {
                command[i] = string.bytes();
            } else if (argument instanceof Double number) {
                command[i] = argument(number);
            } else {
                throw ErrorTable.raised("Lua redis lib command arguments must be strings or integers");
            }
        }
        return command;
    }

    /** Formats a number as an argument of a command. Redis 7.2 prints it like a score, but minus zero as 0. */
    private static byte[] argument(double number) {
        return Double.isNaN(number) ? Ascii.bytes("nan") : ScoreText.packed(number);
    }

    private @Nullable Object[] checkPermission(Arguments call) {
        try {
            return Arguments.results(host().mayRun(command(call)));
        } catch (ScriptException e) {
            throw ErrorTable.raised(String.valueOf(e.getMessage()));
        }
    }

    private @Nullable Object[] setProtocol(Arguments call) {
        if (call.count() != 1) {
            throw ErrorTable.raised("redis.setresp() requires one argument.");
        }
        int version = integer(call, 1);
        if (version != 2 && version != 3) {
            throw ErrorTable.raised("RESP version must be 2 or 3.");
        }
        reply.resp3(version == 3);
        return Arguments.nothing();
    }

    /** Converts an argument to an integer; 0 if it is not a number. */
    private static int integer(Arguments call, int number) {
        Double value = VirtualMachine.toNumber(call.get(number));
        return value == null ? 0 : (int) VirtualMachine.toLong(value);
    }

    private static @Nullable Object[] setReplication(Arguments call) {
        if (call.count() != 1) {
            throw ErrorTable.raised("redis.set_repl() requires one argument.");
        }
        if ((integer(call, 1) & ~REPL_ALL) != 0) {
            throw ErrorTable.raised("Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
        }
        return Arguments.nothing(); // no effect: the replicas need every write to stay equal
    }

    // ---- values ----

    private static @Nullable Object[] errorReply(Arguments call) {
        if (call.count() != 1 || !(call.get(1) instanceof LuaString)) {
            return wrongArgument();
        }
        String text = call.text(1);
        return Arguments.results(ErrorTable.of(ErrorTable.withCode(text.startsWith("-") ? text : "-" + text)));
    }

    private static @Nullable Object[] statusReply(Arguments call) {
        if (call.count() != 1 || !(call.get(1) instanceof LuaString status)) {
            return wrongArgument();
        }
        LuaTable table = new LuaTable();
        table.put("ok", status);
        return Arguments.results(table);
    }

    /** Returns the error instead of raising it, as in Redis. */
    private static @Nullable Object[] wrongArgument() {
        return Arguments.results(ErrorTable.of("ERR wrong number or type of arguments"));
    }

    private static @Nullable Object[] sha1(Arguments call) {
        if (call.count() != 1) {
            throw ErrorTable.raised("wrong number of arguments");
        }
        LuaString text = VirtualMachine.toLuaString(call.get(1));
        byte[] bytes = text == null ? new byte[0] : text.bytes();
        call.machine().beforeLongWork(bytes.length / 16);
        return Arguments.results(LuaString.of(sha1(bytes)));
    }

    /** Returns the digest in hexadecimal digits. */
    static String sha1(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-1", e);
        }
    }

    private @Nullable Object[] log(Arguments call) {
        if (call.count() < 2) {
            throw ErrorTable.raised("redis.log() requires two arguments or more.");
        }
        if (VirtualMachine.toNumber(call.get(1)) == null) {
            throw ErrorTable.raised("First argument must be a number (log level).");
        }
        int level = integer(call, 1);
        if (level < 0 || level >= LEVELS.length) {
            throw ErrorTable.raised("Invalid log level.");
        }
        StringBuilder text = new StringBuilder();
        for (int i = 2; i <= call.count() && text.length() < ScriptLog.MAX_MESSAGE_CHARS; i++) {
            LuaString piece = VirtualMachine.toLuaString(call.get(i));
            if (piece != null) {
                text.append(i == 2 ? "" : " ").append(piece);
            }
        }
        String line = LOG_LEVELS[level].isEnabled().test(log) ? scriptLog.line(text) : null;
        if (line != null) {
            LOG_LEVELS[level].write().accept(log, line);
        }
        return Arguments.nothing();
    }
}
