package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/**
 * The name of a value in error messages: the kind and name of the variable that it came from.
 *
 * @param kind "local", "global", "upvalue", "field" or "method"
 */
record VariableName(String kind, String name) {
    static final VariableName GENERATOR = new VariableName("local", "(for generator)");

    /** Returns the name that Lua 5.1 finds for the value of an expression; null if it finds none. */
    static @Nullable VariableName of(Expression expression) {
        Origin origin = origin(expression);
        return origin.isTested ? null : ofOperand(origin.expression);
    }

    private static @Nullable VariableName ofOperand(Expression expression) {
        if (expression instanceof Expression.Local local) {
            return new VariableName("local", local.variable.name.toString());
        }
        if (expression instanceof Expression.Upvalue upvalue) {
            return new VariableName("upvalue", upvalue.name.toString());
        }
        if (expression instanceof Expression.Global global) {
            return new VariableName("global", global.name.toString());
        }
        if (expression instanceof Expression.Index index) {
            boolean isNamed = index.key instanceof Expression.Constant key && key.value instanceof LuaString;
            return new VariableName("field", isNamed ? ((Expression.Constant) index.key).value + "" : "?");
        }
        return null;
    }

    /**
     * The operand of "and" or "or" from which Lua 5.1 assumes that the value came. Lua 5.1 follows every jump.
     *
     * @param isTested whether a jump depends on the operand
     * @param truth the truth value of the operand if the jump is taken
     */
    private record Origin(Expression expression, boolean isTested, boolean truth) {}

    private static Origin origin(Expression expression) {
        if (expression instanceof Expression.Single single) {
            return origin(single.inner);
        }
        boolean isLogical = expression instanceof Expression.Binary binary
                && (binary.operator == Operator.AND || binary.operator == Operator.OR);
        if (!isLogical) {
            return new Origin(expression, false, false);
        }
        Expression.Binary logical = (Expression.Binary) expression;
        boolean decides = logical.operator == Operator.OR; // the truth value that ends the evaluation
        Origin left = origin(logical.left);
        if (left.isTested ? left.truth != decides : isConstant(left.expression, !decides)) {
            return origin(logical.right);
        }
        return new Origin(left.expression, true, decides);
    }

    private static boolean isConstant(Expression expression, boolean truth) {
        return expression instanceof Expression.Constant constant && VirtualMachine.isTrue(constant.value) == truth;
    }
}
