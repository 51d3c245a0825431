package dev.rondo.lua;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An expression of the syntax tree. Error messages show its line. To match Lua 5.1, this is the line that the parser
 * has reached when Lua 5.1 emits the instruction.
 */
abstract sealed class Expression {
    private int line;

    int line() {
        return line;
    }

    /** Sets the line, unless it is already known. */
    void line(int at) {
        if (line == 0) {
            line = at;
        }
    }

    /** Whether the expression can have several values or none. */
    boolean isMultiple() {
        return false;
    }

    /** Nil, a truth value, a number or a string. */
    static final class Constant extends Expression {
        final @Nullable Object value;

        Constant(@Nullable Object value) {
            this.value = value;
        }
    }

    /** A local variable of the same function. */
    static final class Local extends Expression {
        final Variable variable;

        Local(Variable variable) {
            this.variable = variable;
        }
    }

    /** A local variable of an enclosing function. */
    static final class Upvalue extends Expression {
        final int index;
        final LuaString name;

        Upvalue(int index, LuaString name) {
            this.index = index;
            this.name = name;
        }
    }

    static final class Global extends Expression {
        final LuaString name;

        Global(LuaString name) {
            this.name = name;
        }
    }

    static final class Index extends Expression {
        final Expression table;
        final Expression key;

        Index(Expression table, Expression key) {
            this.table = table;
            this.key = key;
        }
    }

    /** A call of a function, or of a method if {@code method} is set. */
    static final class Call extends Expression {
        final Expression function;
        final @Nullable LuaString method;
        final List<Expression> arguments;

        Call(Expression function, @Nullable LuaString method, List<Expression> arguments) {
            this.function = function;
            this.method = method;
            this.arguments = arguments;
        }

        @Override
        boolean isMultiple() {
            return true;
        }
    }

    /** The expression "...": the arguments after the named ones. */
    static final class Vararg extends Expression {
        @Override
        boolean isMultiple() {
            return true;
        }
    }

    /** An expression in parentheses. It has exactly one value. */
    static final class Single extends Expression {
        final Expression inner;

        Single(Expression inner) {
            this.inner = inner;
        }
    }

    /** A function definition. */
    static final class Function extends Expression {
        final FunctionBody body;

        Function(FunctionBody body) {
            this.body = body;
        }
    }

    static final class Unary extends Expression {
        final Operator operator;
        final Expression operand;

        Unary(Operator operator, Expression operand) {
            this.operator = operator;
            this.operand = operand;
        }
    }

    static final class Binary extends Expression {
        final Operator operator;
        final Expression left;
        final Expression right;

        Binary(Operator operator, Expression left, Expression right) {
            this.operator = operator;
            this.left = left;
            this.right = right;
        }
    }

    /** A table constructor. Entries without a key are numbered. */
    static final class Table extends Expression {
        final List<Entry> entries;

        Table(List<Entry> entries) {
            this.entries = entries;
        }
    }

    /** An entry of a table constructor. */
    record Entry(@Nullable Expression key, Expression value) {}
}
