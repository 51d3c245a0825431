package dev.rondo.lua;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the expressions of one function. An operand is a register, or a constant if it is negative. Registers above
 * those of the local variables hold intermediate values.
 */
final class ExpressionCompiler {
    /** Marks an operand that is read later. */
    private static final int LATER = Integer.MIN_VALUE;
    /** A new table gets its elements in batches of this size. */
    private static final int LIST_PIECE = 50;

    /** Compiles an inner function and returns its number. */
    @FunctionalInterface
    interface InnerFunctions {
        int compile(FunctionBody body) throws SyntaxError;
    }

    private final Code code;
    private final InnerFunctions functions;

    ExpressionCompiler(Code code, InnerFunctions functions) {
        this.code = code;
        this.functions = functions;
    }

    // ---- operands ----

    /**
     * Returns the operand that holds the value of an expression. The caller frees the registers that this allocates.
     */
    int operand(Expression expression) throws SyntaxError {
        if (expression instanceof Expression.Constant constant) {
            return code.constant(constant.value);
        }
        return register(expression);
    }

    /** Like {@link #operand}, but never returns a constant. */
    int register(Expression expression) throws SyntaxError {
        if (expression instanceof Expression.Single single) {
            return register(single.inner);
        }
        if (expression instanceof Expression.Local local && !local.variable.isShared) {
            return local.variable.register;
        }
        return push(expression);
    }

    /**
     * Starts to read an operand before other operands are computed. {@link #late} returns the operand. A local variable
     * is not copied, so the operand includes changes by functions that are called in the meantime.
     */
    int early(Expression expression) throws SyntaxError {
        boolean isShared = expression instanceof Expression.Local local && local.variable.isShared;
        return isShared ? LATER : operand(expression);
    }

    int late(int early, Expression expression) throws SyntaxError {
        return early == LATER ? operand(expression) : early;
    }

    // ---- values in registers ----

    /** Puts the value into the next free register and allocates that register. */
    int push(Expression expression) throws SyntaxError {
        int target = code.free();
        if (simple(expression, target)) {
            code.free(target);
            return code.take();
        }
        if (expression instanceof Expression.Single single) {
            push(single.inner);
        } else if (expression instanceof Expression.Call call) {
            call(call, 1);
        } else if (expression instanceof Expression.Table table) {
            table(table);
        } else if (expression instanceof Expression.Binary binary && binary.operator == Operator.CONCAT) {
            concatenation(binary);
        } else if (isLogical(expression)) {
            logical((Expression.Binary) expression);
        } else {
            truthValue(expression);
        }
        code.free(target);
        return code.take();
    }

    /** Puts the value into a register that may be in use, such as that of a local variable. */
    void store(Expression expression, int register) throws SyntaxError {
        int mark = code.free();
        if (!simple(expression, register)) {
            code.emit(expression.line(), Op.MOVE, register, push(expression), 0);
        }
        code.free(mark);
    }

    /** Sets the register if one instruction is enough, which reads its operands first. Returns false otherwise. */
    private boolean simple(Expression expression, int target) throws SyntaxError {
        int line = expression.line();
        switch (expression) {
            case Expression.Constant constant -> code.emit(line, Op.MOVE, target, code.constant(constant.value), 0);
            case Expression.Local local ->
                code.emit(line, local.variable.isShared ? Op.GET_CELL : Op.MOVE, target, local.variable.register, 0);
            case Expression.Upvalue upvalue -> code.emit(line, Op.GET_UPVALUE, target, upvalue.index, 0);
            case Expression.Global global -> code.emit(line, Op.GET_GLOBAL, target, code.constant(global.name), 0);
            case Expression.Function function ->
                code.emit(line, Op.CLOSURE, target, functions.compile(function.body), 0);
            case Expression.Vararg _ -> code.emit(line, Op.VARARG, target, 1, 0);
            case Expression.Index index -> {
                int early = early(index.table);
                int key = operand(index.key);
                int table = inRegister(late(early, index.table));
                code.emit(line, Op.GET_INDEX, target, table, key, VariableName.of(index.table));
            }
            case Expression.Unary unary
            when unary.operator != Operator.NOT -> {
                int operation = unary.operator == Operator.NEGATE ? Op.NEGATE : Op.LENGTH;
                code.emit(line, operation, target, operand(unary.operand), 0, VariableName.of(unary.operand));
            }
            case Expression.Binary binary
            when isArithmetic(binary.operator) -> {
                int early = early(binary.left);
                int right = operand(binary.right);
                int left = late(early, binary.left);
                int operation = Op.ADD + binary.operator.ordinal() - Operator.ADD.ordinal();
                code.emit(
                        line,
                        operation,
                        target,
                        left,
                        right,
                        VariableName.of(binary.left),
                        VariableName.of(binary.right));
            }
            case Expression.Single _,
                    Expression.Call _,
                    Expression.Table _,
                    Expression.Unary _,
                    Expression.Binary _ -> {
                return false;
            }
        }
        return true;
    }

    /** Returns a register that holds the operand. */
    int inRegister(int operand) throws SyntaxError {
        if (operand >= 0) {
            return operand;
        }
        int register = code.take();
        code.emit(0, Op.MOVE, register, operand, 0);
        return register;
    }

    private static boolean isArithmetic(Operator operator) {
        return operator.compareTo(Operator.POWER) <= 0;
    }

    private static boolean isLogical(Expression expression) {
        return expression instanceof Expression.Binary binary
                && (binary.operator == Operator.AND || binary.operator == Operator.OR);
    }

    private void concatenation(Expression.Binary binary) throws SyntaxError {
        int target = code.free();
        List<@Nullable VariableName> names = new ArrayList<>();
        Expression rest = binary;
        while (withoutParentheses(rest) instanceof Expression.Binary next && next.operator == Operator.CONCAT) {
            names.add(VariableName.of(next.left));
            push(next.left);
            rest = next.right;
        }
        names.add(VariableName.of(rest));
        int last = push(rest);
        code.emit(binary.line(), Op.CONCAT, target, target, last, names.toArray(new VariableName[0]));
    }

    private static Expression withoutParentheses(Expression expression) {
        return expression instanceof Expression.Single single ? withoutParentheses(single.inner) : expression;
    }

    /** Puts the left value into a register if it decides the result, and the right one otherwise. */
    private void logical(Expression.Binary binary) throws SyntaxError {
        int target = push(binary.left);
        Code.Jumps end = new Code.Jumps();
        code.emit(binary.line(), Op.IF, binary.operator == Operator.OR ? 1 : 0, target, 0);
        code.jump(binary.line(), end);
        code.free(target);
        push(binary.right);
        code.patchToHere(end);
    }

    private void truthValue(Expression expression) throws SyntaxError {
        int target = code.free();
        Code.Jumps isTrue = new Code.Jumps();
        Code.Jumps end = new Code.Jumps();
        condition(expression, true, isTrue);
        code.emit(expression.line(), Op.MOVE, target, code.constant(false), 0);
        code.jump(expression.line(), end);
        code.patchToHere(isTrue);
        code.emit(expression.line(), Op.MOVE, target, code.constant(true), 0);
        code.patchToHere(end);
    }

    // ---- conditions ----

    /** Jumps if the expression has the truth value {@code truth}. */
    void condition(Expression expression, boolean truth, Code.Jumps to) throws SyntaxError {
        Expression inner = withoutParentheses(expression);
        int mark = code.free();
        if (inner instanceof Expression.Unary unary && unary.operator == Operator.NOT) {
            condition(unary.operand, !truth, to);
        } else if (inner instanceof Expression.Constant constant) {
            if (VirtualMachine.isTrue(constant.value) == truth) {
                code.jump(inner.line(), to);
            }
        } else if (isLogical(inner)) {
            logicalCondition((Expression.Binary) inner, truth, to);
        } else if (inner instanceof Expression.Binary binary && comparison(binary.operator) >= 0) {
            comparison(binary, truth, to);
        } else {
            code.emit(inner.line(), Op.IF, truth ? 1 : 0, operand(inner), 0);
            code.jump(inner.line(), to);
        }
        code.free(mark);
    }

    private void logicalCondition(Expression.Binary binary, boolean truth, Code.Jumps to) throws SyntaxError {
        boolean decides = binary.operator == Operator.OR;
        if (truth == decides) {
            condition(binary.left, truth, to);
            condition(binary.right, truth, to);
            return;
        }
        Code.Jumps decided = new Code.Jumps();
        condition(binary.left, decides, decided);
        condition(binary.right, truth, to);
        code.patchToHere(decided);
    }

    private static int comparison(Operator operator) {
        return switch (operator) {
            case EQUAL, NOT_EQUAL -> Op.IF_EQUAL;
            case LESS, GREATER -> Op.IF_LESS;
            case LESS_EQUAL, GREATER_EQUAL -> Op.IF_LESS_EQUAL;
            default -> -1;
        };
    }

    private void comparison(Expression.Binary binary, boolean truth, Code.Jumps to) throws SyntaxError {
        int early = early(binary.left);
        int right = operand(binary.right);
        int left = late(early, binary.left);
        boolean wanted = truth == (binary.operator != Operator.NOT_EQUAL);
        boolean isSwapped = binary.operator == Operator.GREATER || binary.operator == Operator.GREATER_EQUAL;
        code.emit(
                binary.line(),
                comparison(binary.operator),
                wanted ? 1 : 0,
                isSwapped ? right : left,
                isSwapped ? left : right);
        code.jump(binary.line(), to);
    }

    // ---- several values ----

    /**
     * Puts the values into the next registers. Returns their number, or {@link Op#ALL} if it depends on the last one.
     */
    int pushAll(List<Expression> expressions) throws SyntaxError {
        for (int i = 0; i < expressions.size(); i++) {
            Expression expression = expressions.get(i);
            if (i == expressions.size() - 1 && expression.isMultiple()) {
                pushMultiple(expression, Op.ALL);
                return Op.ALL;
            }
            push(expression);
        }
        return expressions.size();
    }

    /** Puts exactly {@code count} values into the next registers and allocates these registers. */
    void pushExactly(List<Expression> expressions, int count, int line) throws SyntaxError {
        int target = code.free();
        for (int i = 0; i < expressions.size(); i++) {
            Expression expression = expressions.get(i);
            if (i == expressions.size() - 1 && expression.isMultiple() && i < count) {
                pushMultiple(expression, count - i);
                code.free(target + count);
                return;
            }
            push(expression);
            if (i >= count) {
                code.free(target + count); // computed, but not needed
            }
        }
        if (expressions.size() < count) {
            code.emit(line, Op.LOAD_NIL, target + expressions.size(), target + count - 1, 0);
        }
        code.free(target + count);
    }

    private void pushMultiple(Expression expression, int wanted) throws SyntaxError {
        int target = code.free();
        if (expression instanceof Expression.Call call) {
            call(call, wanted);
        } else {
            code.emit(expression.line(), Op.VARARG, target, wanted, 0);
        }
        code.free(target);
    }

    /**
     * Compiles a call. The next free register holds the function, and later the first result. The caller frees the
     * registers that this allocates.
     */
    void call(Expression.Call call, int wanted) throws SyntaxError {
        int target = code.free();
        int arguments = prepareCall(call);
        VariableName name = calledName(call);
        code.emit(call.line(), Op.CALL, target, arguments, wanted, name, name);
    }

    void tailCall(Expression.Call call) throws SyntaxError {
        int target = code.free();
        int arguments = prepareCall(call);
        VariableName name = calledName(call);
        code.emit(call.line(), Op.TAIL_CALL, target, arguments, 0, name, name);
        code.emit(call.line(), Op.RETURN, target, Op.ALL, 0);
    }

    private static @Nullable VariableName calledName(Expression.Call call) {
        return call.method == null
                ? VariableName.of(call.function)
                : new VariableName("method", call.method.toString());
    }

    private int prepareCall(Expression.Call call) throws SyntaxError {
        int target = code.free();
        if (call.method == null) {
            push(call.function);
            return pushAll(call.arguments);
        }
        int object = register(call.function);
        int line = call.function.line();
        code.emit(line, Op.SELF, target, object, code.constant(call.method), VariableName.of(call.function));
        code.free(target + 2);
        int arguments = pushAll(call.arguments);
        return arguments == Op.ALL ? Op.ALL : arguments + 1;
    }

    // ---- tables ----

    private void table(Expression.Table table) throws SyntaxError {
        int target = code.take();
        int create = code.emit(table.line(), Op.NEW_TABLE, target, 0, 0);
        int elements = 0;
        int fields = 0;
        int waiting = 0;
        for (int i = 0; i < table.entries.size(); i++) {
            Expression.Entry entry = table.entries.get(i);
            if (entry.key() != null) {
                int mark = code.free();
                int key = operand(entry.key());
                int value = operand(entry.value());
                code.emit(entry.value().line(), Op.SET_INDEX, target, key, value);
                code.free(mark);
                fields++;
            } else if (i == table.entries.size() - 1 && entry.value().isMultiple()) {
                pushMultiple(entry.value(), Op.ALL);
                code.emit(table.line(), Op.SET_LIST, target, Op.ALL, elements - waiting + 1);
                waiting = 0;
            } else {
                push(entry.value());
                elements++;
                waiting++;
                if (waiting == LIST_PIECE) {
                    list(table, target, elements, waiting);
                    waiting = 0;
                }
            }
        }
        if (waiting > 0) {
            list(table, target, elements, waiting);
        }
        code.operands(create, rounded(elements), rounded(fields));
    }

    private void list(Expression.Table table, int target, int elements, int waiting) throws SyntaxError {
        code.emit(table.line(), Op.SET_LIST, target, waiting, elements - waiting + 1);
        code.free(target + 1);
    }

    /** Rounds up the size of a new table to four significant binary digits, as Lua 5.1 does. */
    private static int rounded(int size) {
        int shift = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(size) - 4);
        int digits = size;
        for (int i = 0; i < shift; i++) {
            digits = digits + 1 >> 1;
        }
        return digits << shift;
    }
}
