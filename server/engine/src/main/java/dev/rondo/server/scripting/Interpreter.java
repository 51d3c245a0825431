package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.BaseLibrary;
import dev.rondo.lua.Closure;
import dev.rondo.lua.CoroutineLibrary;
import dev.rondo.lua.HostFunction;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.MemoryGauge;
import dev.rondo.lua.Prototype;
import dev.rondo.lua.SyntaxError;
import dev.rondo.lua.ThreadSwitchException;
import dev.rondo.lua.VirtualMachine;
import dev.rondo.lua.library.MathLibrary;
import dev.rondo.lua.library.StringLibrary;
import dev.rondo.lua.library.TableLibrary;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs scripts or library functions in a sandbox. They can use Lua's libraries, without the functions that reach
 * outside, and Redis's modules. All tables that scripts share are read-only, so that no script can affect the next one.
 * Used by one thread at a time.
 */
public final class Interpreter {
    /** Error message for the client of a script that SCRIPT KILL has ended. */
    public static final String KILLED = "Script killed by user with SCRIPT KILL...";

    /** Maximum time to run the code of a library that a client loads. */
    static final long MAX_LOADING_MS = 500;

    /** Steps between two checks of that time. One step can be slow, and no other thread asks for a check. */
    private static final int LOADING_STEPS = 20;

    private static final String FUNCTION = "@user_function";
    private static final double NS_PER_S = 1e9;

    private final NodeRuntime runtime;
    private final VirtualMachine machine;
    private final LuaTable globals = new LuaTable();
    private final RedisLibrary redis;
    private final FunctionRegistration registration = new FunctionRegistration();
    private final LibraryGlobals libraryGlobals;
    private final ScriptMemory memory;
    private JsonSettings json = new JsonSettings();
    private @Nullable ScriptHost host; // null while no script runs
    private boolean isInterrupted; // the script must continue in another thread
    private @Nullable Object @Nullable [] results; // of the finished script, until they are written
    private long maxInlineNs;
    private long beganAtNs;
    private boolean hasLooked;
    private boolean isLoading;
    private long loadingSinceNs;
    private long maxLoadingNs;

    private Interpreter(NodeRuntime runtime, long maxBytes, boolean hasLibraries) {
        this.runtime = runtime;
        this.redis = new RedisLibrary(runtime);
        LuaTable strings = StringLibrary.module().readOnly(true);
        LuaTable stringMetatable = new LuaTable();
        stringMetatable.put("__index", strings);
        this.machine = new VirtualMachine(
                (machine, canMove, wantedBytes) -> look(canMove, wantedBytes),
                stringMetatable.readOnly(true),
                Interpreter::caught);
        BaseLibrary.addTo(globals);
        globals.put("string", strings);
        LuaTable module = redis.module(!hasLibraries).readOnly(true);
        globals.put("redis", module);
        globals.put("server", RedisLibrary.asServer(module));
        addModules();
        LuaTable whenMissing = new LuaTable();
        whenMissing.put("__index", LibraryGlobals.MISSING);
        globals.metatable(whenMissing.readOnly(true));
        globals.readOnly(true);
        this.memory = new ScriptMemory(maxBytes, MemoryGauge.measure(globals));
        this.libraryGlobals = new LibraryGlobals(globals, redis.loadingModule(registration::register));
    }

    private void addModules() {
        ScriptRandom random = new ScriptRandom();
        LuaTable math = MathLibrary.module();
        math.put("random", (HostFunction) random::random);
        math.put("randomseed", (HostFunction) random::seed);
        globals.put("math", math.readOnly(true));
        globals.put("table", TableLibrary.module().readOnly(true));
        globals.put("coroutine", CoroutineLibrary.module().readOnly(true));
        globals.put("cjson", JsonLibrary.module(() -> json).readOnly(true));
        globals.put("cmsgpack", MessagePackLibrary.module().readOnly(true));
        globals.put("struct", StructLibrary.module().readOnly(true));
        globals.put("bit", BitLibrary.module().readOnly(true));
        globals.put(
                "os",
                new Module(1)
                        .function("clock", call -> Arguments.results(runtime.nanoTime() / NS_PER_S))
                        .table()
                        .readOnly(true));
        globals.put("_G", globals);
    }

    /** Creates an interpreter for scripts. */
    public static Interpreter forScripts(NodeRuntime runtime) {
        return forScripts(runtime, ScriptMemory.MAX_TOGETHER);
    }

    /** Creates an interpreter for scripts that may use {@code maxBytes} bytes. */
    static Interpreter forScripts(NodeRuntime runtime, long maxBytes) {
        return new Interpreter(runtime, maxBytes, false);
    }

    /** Creates an interpreter for function libraries. */
    static Interpreter forFunctions(NodeRuntime runtime) {
        return new Interpreter(runtime, ScriptMemory.MAX_TOGETHER, true);
    }

    /** Whether the last script took few steps, such as some thousand loop iterations. */
    public boolean wasShort() {
        return !hasLooked;
    }

    /** Returns the approximate memory of the interpreter in bytes. Thread-safe. */
    public long memoryBytes() {
        return memory.bytes();
    }

    /** Converts the error of a command to its text for a script that catches the error, as before Redis 7. */
    private static @Nullable Object[] caught(@Nullable Object error) {
        if (!(error instanceof LuaTable table)) {
            return Arguments.results(error);
        }
        Object text = table.get(ErrorTable.MESSAGE);
        return VirtualMachine.toLuaString(text) != null ? Arguments.results(text) : Arguments.results(table, text);
    }

    /** Checks whether the current script must end or move. Scripts can't catch this, except for the lack of memory. */
    private void look(boolean canMove, long wantedBytes) {
        hasLooked = true;
        if (canMove && runtime.nanoTime() - beganAtNs > maxInlineNs) {
            throw new ThreadSwitchException();
        }
        if (isLoading && runtime.nanoTime() - loadingSinceNs > maxLoadingNs) {
            throw ending("ERR FUNCTION LOAD timeout");
        }
        if (host != null && host.isKilled()) {
            throw ending("ERR " + KILLED);
        }
        memory.check(machine, wantedBytes, host == null ? Long.MAX_VALUE : host.freeBytes());
    }

    /** If a host function swallows the error by mistake, the script's next step raises it again. */
    private LuaError ending(String message) {
        machine.lookSoon();
        return LuaError.ending(ErrorTable.of(message));
    }

    // ---- scripts ----

    /**
     * Limits the time of each script, for a thread that can't wait. If a script takes longer or has to wait,
     * {@link #run} throws a {@link ScriptMovesException}. The next call of {@link #run} continues the script. With 0,
     * scripts run to their end.
     */
    public void maxInlineNs(long ns) {
        maxInlineNs = ns;
    }

    /**
     * Runs a script, or continues the one that has moved to another thread.
     *
     * @param arguments the arguments of the command; the keys start at index 3, and the script's arguments follow
     * @param reply receives the result of the script, or its error
     */
    public void run(Script script, byte[][] arguments, int keys, ScriptHost newHost, ReplyWriter reply) {
        if (!isInterrupted) {
            globals.readOnly(false);
            globals.put("KEYS", table(arguments, 3, 3 + keys));
            globals.put("ARGV", table(arguments, 3 + keys, arguments.length));
            globals.readOnly(true);
        }
        execute(new Closure(script.code(), globals), script.sha1(), newHost, reply);
    }

    private static LuaTable table(byte[][] arguments, int from, int to) {
        LuaTable table = new LuaTable(to - from, 0);
        for (int i = from; i < to; i++) {
            table.put(i - from + 1, LuaString.of(arguments[i]));
        }
        return table;
    }

    private void execute(
            Closure function, String name, ScriptHost newHost, ReplyWriter reply, @Nullable Object... arguments) {
        int start = reply.size();
        boolean goesOn = isInterrupted;
        isInterrupted = false;
        beganAtNs = runtime.nanoTime();
        memory.begin();
        machine.mayMove(maxInlineNs > 0);
        if (!goesOn) {
            hasLooked = false;
            host = newHost;
            redis.begin(newHost);
            newHost.begins(machine::lookSoon);
        }
        try {
            if (results == null) {
                results = goesOn ? machine.resume() : machine.call(function, arguments);
            }
            @Nullable Object[] finished = results;
            machine.call((HostFunction) call -> write(finished, reply));
        } catch (LuaError e) {
            reply.truncate(start);
            ScriptReply.fail(machine, e, reply, name);
        } catch (ThreadSwitchException e) {
            isInterrupted = true;
            hasLooked = true; // the script is not short, because it would move again
            throw new ScriptMovesException();
        } finally {
            if (!isInterrupted) {
                end();
            }
        }
    }

    private void end() {
        isInterrupted = false;
        redis.end();
        host = null;
        results = null;
        json = new JsonSettings();
        machine.reset();
        memory.end();
    }

    /** Discards a script that was to continue in another thread, but won't. */
    public void giveUp() {
        if (isInterrupted) {
            end();
        }
    }

    private @Nullable Object[] write(@Nullable Object[] given, ReplyWriter reply) {
        ScriptReply.write(machine, given.length == 0 ? null : given[0], reply, redis.isResp3());
        return Arguments.nothing();
    }

    // ---- functions ----

    /** Runs the code of a library for at most {@code maxMs}, and returns the functions that it registers. */
    Map<String, LibraryFunction> loadLibrary(byte[] code, int from, long maxMs) throws ScriptException {
        Prototype chunk;
        try {
            chunk = Prototype.compile(code, from, FUNCTION);
        } catch (SyntaxError e) {
            throw new ScriptException("Error compiling function: " + e.getMessage());
        }
        libraryGlobals.isLoading(true);
        registration.begin();
        isLoading = true;
        machine.stepsBetweenLooks(LOADING_STEPS);
        loadingSinceNs = runtime.nanoTime();
        maxLoadingNs = TimeUnit.MILLISECONDS.toNanos(maxMs);
        memory.begin();
        try {
            machine.call(new Closure(chunk, libraryGlobals.table()));
            return registration.end();
        } catch (LuaError e) {
            throw new ScriptException("Error registering functions: " + ScriptReply.message(e));
        } finally {
            registration.end();
            isLoading = false;
            machine.stepsBetweenLooks(VirtualMachine.BUDGET);
            libraryGlobals.isLoading(false);
            machine.reset();
            memory.end();
        }
    }

    /** Returns the memory of a library's functions and their data, without the globals that all libraries share. */
    long sizeBytes(FunctionLibrary library) {
        return MemoryGauge.measureTogether(
                library.functions().values().stream().map(LibraryFunction::code).toList(), libraryGlobals.table());
    }

    /** Returns the memory of the globals that all libraries share. */
    long libraryGlobalsBytes() {
        return libraryGlobals.sizeBytes();
    }

    /** Runs a function; see {@link #run}. */
    void call(LibraryFunction function, byte[][] arguments, int keys, ScriptHost newHost, ReplyWriter reply) {
        execute(
                function.code(),
                function.name(),
                newHost,
                reply,
                table(arguments, 3, 3 + keys),
                table(arguments, 3 + keys, arguments.length));
    }
}
