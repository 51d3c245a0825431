package dev.rondo.lua;

/** A local variable in the source. */
final class Variable {
    final LuaString name;
    /** Whether inner functions use the variable, too. If so, it is in a {@link Cell}. */
    boolean isShared;
    /** The variable's register. The compiler sets it. */
    int register = -1;

    Variable(LuaString name) {
        this.name = name;
    }
}
