package dev.rondo.server.scripting;

import dev.rondo.lua.HostFunction;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.MemoryGauge;

/**
 * The global variables of the code in a function library. While the library is loaded, the code sees only the module
 * for registering functions. Later, when its functions are called, they see the same variables as scripts.
 */
final class LibraryGlobals {
    /** Raises the error for a global variable that does not exist. */
    static final HostFunction MISSING = call -> {
        if (!(call.get(2) instanceof LuaString || call.get(2) instanceof Double)) {
            throw LuaError.placed("Second argument to luaProtectedTableError must be a string or number");
        }
        throw LuaError.placed("Script attempted to access nonexistent global variable '" + call.text(2) + "'");
    };

    private static final String LOOKUP = "__index";

    private final LuaTable table = new LuaTable();
    private final LuaTable metatable = new LuaTable();
    private final LuaTable whileLoading = new LuaTable();
    private final LuaTable later;
    private final long sizeBytes;

    /**
     * Creates the variables.
     *
     * @param later the variables that functions see when they are called
     * @param redis the module redis while a library is loaded
     */
    LibraryGlobals(LuaTable later, LuaTable redis) {
        this.later = later;
        LuaTable whenMissing = new LuaTable();
        whenMissing.put(LOOKUP, MISSING);
        redis.metatable(whenMissing.readOnly(true));
        whileLoading.put("redis", redis.readOnly(true));
        whileLoading.put("server", RedisLibrary.asServer(redis));
        whileLoading.metatable(whenMissing);
        whileLoading.readOnly(true);
        table.metatable(metatable);
        table.readOnly(true);
        isLoading(false);
        this.sizeBytes = MemoryGauge.measure(table);
    }

    /** Returns the memory of the variables. It is constant, because they are read-only. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Returns the table of global variables for the code. */
    LuaTable table() {
        return table;
    }

    void isLoading(boolean yes) {
        metatable.readOnly(false);
        metatable.put(LOOKUP, yes ? whileLoading : later);
        metatable.readOnly(true);
    }
}
