package dev.rondo.lua;

/** A Lua function with its upvalues. */
public final class Closure {
    final Prototype prototype;
    final Cell[] upvalues;
    final LuaTable globals;
    int measuredBy; // ID of the last MemoryGauge that counted it

    Closure(Prototype prototype, Cell[] upvalues, LuaTable globals) {
        this.prototype = prototype;
        this.upvalues = upvalues;
        this.globals = globals;
    }

    /** Creates the function of a whole chunk. {@code globals} holds its global variables. */
    public Closure(Prototype chunk, LuaTable globals) {
        this(chunk, new Cell[0], globals);
    }
}
