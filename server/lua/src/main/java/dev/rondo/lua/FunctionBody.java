package dev.rondo.lua;

import java.util.List;

/**
 * A function in the syntax tree.
 *
 * @param parameters the named parameters, without "..."
 * @param isVararg whether the function accepts more arguments than it names
 * @param argumentTable the variable "arg", a table of the additional arguments as in Lua 5.0; empty if the function has
 *     no such variable
 * @param upvalues for each variable of an enclosing function, where the directly enclosing function has it
 * @param line the first line; 0 for a whole chunk
 * @param lastLine the last line
 */
record FunctionBody(
        List<Variable> parameters,
        boolean isVararg,
        List<ArgumentTable> argumentTable,
        List<UpvalueSource> upvalues,
        Statement.Block block,
        int line,
        int lastLine) {

    /** The variable "arg". It stays nil in a function that uses "...". */
    record ArgumentTable(Variable variable, boolean isFilled) {}

    /** A local variable or an upvalue of the directly enclosing function. */
    sealed interface UpvalueSource {
        record OfLocal(Variable variable) implements UpvalueSource {}

        record OfUpvalue(int index) implements UpvalueSource {}
    }
}
