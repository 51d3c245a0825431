package dev.rondo.server.scripting;

import dev.rondo.lua.HostFunction;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;

/** Builds the table of a module that scripts can use. */
final class Module {
    private final LuaTable table;

    /** The maximum number of values that a function may return. */
    static final int MAX_RESULTS = 7990;

    Module(int fields) {
        table = new LuaTable(0, fields);
    }

    Module function(String name, HostFunction function) {
        table.put(name, function);
        return this;
    }

    Module constant(String name, String value) {
        table.put(name, LuaString.of(value));
        return this;
    }

    Module constant(String name, int value) {
        table.put(name, (double) value);
        return this;
    }

    Module value(String name, Object value) {
        table.put(name, value);
        return this;
    }

    LuaTable table() {
        return table;
    }
}
