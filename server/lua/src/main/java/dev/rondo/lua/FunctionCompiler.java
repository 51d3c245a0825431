package dev.rondo.lua;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Compiles the statements of one function. {@link ExpressionCompiler} compiles its expressions. */
final class FunctionCompiler {
    /**
     * Number of registers that a loop needs for itself. A numeric loop keeps the number, the limit and the step. A
     * generic loop keeps the function, the state and the last key.
     */
    private static final int LOOP_REGISTERS = 3;

    private final Code code;
    private final ExpressionCompiler expressions;
    private final List<Prototype> functions = new ArrayList<>();
    private final Deque<Code.Jumps> breaks = new ArrayDeque<>();

    private FunctionCompiler(String source, Lexer lexer) {
        this.code = new Code(source, lexer);
        this.expressions = new ExpressionCompiler(code, body -> {
            functions.add(compile(body, source, lexer));
            return functions.size() - 1;
        });
    }

    /** Compiles a function and its inner functions. {@code lexer} creates the errors. */
    static Prototype compile(FunctionBody body, String source, Lexer lexer) throws SyntaxError {
        FunctionCompiler compiler = new FunctionCompiler(source, lexer);
        for (Variable parameter : body.parameters()) {
            compiler.declare(parameter, body.line());
        }
        for (FunctionBody.ArgumentTable table : body.argumentTable()) {
            compiler.declare(table.variable(), body.line());
        }
        compiler.block(body.block());
        compiler.code.emit(body.lastLine(), Op.RETURN, 0, 0, 0);
        int[] upvalues =
                body.upvalues().stream().mapToInt(FunctionCompiler::upvalue).toArray();
        return new Prototype(compiler.code, compiler.functions.toArray(new Prototype[0]), upvalues, body);
    }

    private static int upvalue(FunctionBody.UpvalueSource from) {
        return switch (from) {
            case FunctionBody.UpvalueSource.OfLocal local -> local.variable().register;
            case FunctionBody.UpvalueSource.OfUpvalue upvalue -> -1 - upvalue.index();
        };
    }

    /** Allocates the next register for the variable. The variable starts with the value in that register. */
    private void declare(Variable variable, int line) throws SyntaxError {
        variable.register = code.take();
        share(variable, line);
    }

    private void share(Variable variable, int line) throws SyntaxError {
        if (variable.isShared) {
            code.emit(line, Op.NEW_CELL, variable.register, 0, 0);
        }
    }

    // ---- statements ----

    private void block(Statement.Block block) throws SyntaxError {
        int mark = code.free();
        for (Statement statement : block.statements()) {
            statement(statement);
        }
        code.free(mark);
    }

    private void statement(Statement statement) throws SyntaxError {
        switch (statement) {
            case Statement.Block block -> block(block);
            case Statement.Call call -> {
                int mark = code.free();
                expressions.call((Expression.Call) call.call(), 0);
                code.free(mark);
            }
            case Statement.Local local -> local(local);
            case Statement.LocalFunction function -> localFunction(function);
            case Statement.Assignment assignment -> assign(assignment);
            case Statement.If branches -> branches(branches);
            case Statement.While loop -> whileLoop(loop);
            case Statement.Repeat loop -> repeat(loop);
            case Statement.NumericFor loop -> numericFor(loop);
            case Statement.GenericFor loop -> genericFor(loop);
            case Statement.Return end -> end(end);
            case Statement.Break end -> code.jump(end.line(), breaks.element());
        }
    }

    private void local(Statement.Local local) throws SyntaxError {
        int from = code.free();
        expressions.pushExactly(local.values(), local.variables().size(), local.line());
        code.free(from);
        for (Variable variable : local.variables()) {
            declare(variable, local.line());
        }
    }

    private void localFunction(Statement.LocalFunction statement) throws SyntaxError {
        Variable variable = statement.variable();
        declare(variable, statement.line());
        assign(variable, statement.function(), statement.line());
    }

    private void end(Statement.Return statement) throws SyntaxError {
        int mark = code.free();
        List<Expression> values = statement.values();
        if (values.size() == 1 && values.get(0) instanceof Expression.Call call) {
            expressions.tailCall(call);
        } else if (values.size() == 1 && !values.get(0).isMultiple()) {
            code.emit(statement.line(), Op.RETURN, expressions.register(values.get(0)), 1, 0);
        } else {
            code.emit(statement.line(), Op.RETURN, mark, expressions.pushAll(values), 0);
        }
        code.free(mark);
    }

    // ---- assignments ----

    private void assign(Statement.Assignment assignment) throws SyntaxError {
        int mark = code.free();
        if (assignment.targets().size() == 1 && assignment.values().size() == 1) {
            assignOne(assignment.targets().get(0), assignment.values().get(0), assignment.line());
        } else {
            assignSeveral(assignment);
        }
        code.free(mark);
    }

    private void assign(Variable variable, Expression value, int line) throws SyntaxError {
        int mark = code.free();
        if (variable.isShared) {
            code.emit(line, Op.SET_CELL, variable.register, expressions.operand(value), 0);
        } else {
            expressions.store(value, variable.register);
        }
        code.free(mark);
    }

    private void assignOne(Expression target, Expression value, int line) throws SyntaxError {
        if (target instanceof Expression.Local local) {
            assign(local.variable, value, line);
        } else if (target instanceof Expression.Index index) {
            int earlyTable = expressions.early(index.table);
            int earlyKey = expressions.early(index.key);
            int operand = expressions.operand(value);
            int key = expressions.late(earlyKey, index.key);
            int table = expressions.inRegister(expressions.late(earlyTable, index.table));
            code.emit(line, Op.SET_INDEX, table, key, operand, VariableName.of(index.table));
        } else {
            assignGlobalOrUpvalue(target, expressions.operand(value), line);
        }
    }

    private void assignGlobalOrUpvalue(Expression target, int operand, int line) throws SyntaxError {
        if (target instanceof Expression.Upvalue upvalue) {
            code.emit(line, Op.SET_UPVALUE, upvalue.index, operand, 0);
        } else if (target instanceof Expression.Global global) {
            code.emit(line, Op.SET_GLOBAL, 0, operand, code.constant(global.name));
        }
    }

    /**
     * Computes the tables and keys of all targets first, and then all values. Then assigns the values, the last one
     * first.
     */
    private void assignSeveral(Statement.Assignment assignment) throws SyntaxError {
        List<Expression> targets = assignment.targets();
        int[] tables = new int[targets.size()];
        int[] keys = new int[targets.size()];
        for (int i = 0; i < targets.size(); i++) {
            if (targets.get(i) instanceof Expression.Index index) {
                tables[i] = stable(index.table, targets);
                keys[i] = stable(index.key, targets);
            }
        }
        int values = code.free();
        expressions.pushExactly(assignment.values(), targets.size(), assignment.line());
        for (int i = targets.size() - 1; i >= 0; i--) {
            Expression target = targets.get(i);
            int value = values + i;
            if (target instanceof Expression.Local local) {
                int operation = local.variable.isShared ? Op.SET_CELL : Op.MOVE;
                code.emit(assignment.line(), operation, local.variable.register, value, 0);
            } else if (target instanceof Expression.Index index) {
                int table = expressions.inRegister(tables[i]);
                code.emit(assignment.line(), Op.SET_INDEX, table, keys[i], value, VariableName.of(index.table));
            } else {
                assignGlobalOrUpvalue(target, value, assignment.line());
            }
        }
    }

    /** Returns an operand that the assignment itself does not change. */
    private int stable(Expression expression, List<Expression> targets) throws SyntaxError {
        boolean isAssigned = expression instanceof Expression.Local local
                && targets.stream()
                        .anyMatch(
                                target -> target instanceof Expression.Local other && other.variable == local.variable);
        return isAssigned ? expressions.push(expression) : expressions.operand(expression);
    }

    // ---- branches and loops ----

    private void branches(Statement.If statement) throws SyntaxError {
        Code.Jumps end = new Code.Jumps();
        for (int i = 0; i < statement.branches().size(); i++) {
            Statement.Branch branch = statement.branches().get(i);
            Code.Jumps otherwise = new Code.Jumps();
            expressions.condition(branch.condition(), false, otherwise);
            block(branch.block());
            if (i < statement.branches().size() - 1 || statement.otherwise() != null) {
                code.jump(branch.condition().line(), end);
            }
            code.patchToHere(otherwise);
        }
        if (statement.otherwise() != null) {
            block(statement.otherwise());
        }
        code.patchToHere(end);
    }

    private void whileLoop(Statement.While loop) throws SyntaxError {
        int begin = code.here();
        Code.Jumps end = new Code.Jumps();
        expressions.condition(loop.condition(), false, end);
        loopBlock(loop.block(), end);
        code.jumpBack(loop.line(), begin);
        code.patchToHere(end);
    }

    private void loopBlock(Statement.Block block, Code.Jumps end) throws SyntaxError {
        breaks.push(end);
        block(block);
        breaks.pop();
    }

    private void repeat(Statement.Repeat loop) throws SyntaxError {
        int begin = code.here();
        int mark = code.free();
        Code.Jumps end = new Code.Jumps();
        breaks.push(end);
        for (Statement statement : loop.block().statements()) {
            statement(statement);
        }
        breaks.pop();
        expressions.condition(loop.condition(), true, end);
        code.jumpBack(loop.condition().line(), begin);
        code.patchToHere(end);
        code.free(mark);
    }

    private void numericFor(Statement.NumericFor loop) throws SyntaxError {
        int base = code.free();
        expressions.push(loop.first());
        expressions.push(loop.last());
        Expression step = loop.step();
        expressions.push(step == null ? new Expression.Constant(1.0) : step);
        Code.Jumps end = new Code.Jumps();
        int prepare = code.emit(loop.beginLine(), Op.FOR_PREPARE, base, 0, 0);
        int begin = code.here();
        declare(loop.variable(), loop.line());
        loopBlock(loop.block(), end);
        code.direct(prepare, code.here());
        code.direct(code.emit(loop.line(), Op.FOR_LOOP, base, 0, 0), begin);
        code.patchToHere(end);
        code.free(base);
    }

    private void genericFor(Statement.GenericFor loop) throws SyntaxError {
        int base = code.free();
        expressions.pushExactly(loop.values(), LOOP_REGISTERS, loop.line());
        Code.Jumps end = new Code.Jumps();
        Code.Jumps next = new Code.Jumps();
        code.jump(loop.beginLine(), next);
        int begin = code.here();
        for (Variable variable : loop.variables()) {
            variable.register = code.take();
        }
        for (Variable variable : loop.variables()) {
            share(variable, loop.line());
        }
        loopBlock(loop.block(), end);
        code.patchToHere(next);
        int results = loop.variables().size();
        code.emit(loop.line(), Op.ITERATE, base, 0, results, null, VariableName.GENERATOR);
        code.direct(code.emit(loop.line(), Op.ITERATE_LOOP, base, 0, 0), begin);
        code.patchToHere(end);
        code.free(base);
    }
}
