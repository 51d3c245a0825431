package dev.rondo.lua;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement of the syntax tree. */
sealed interface Statement {
    /** Statements with their own local variables. */
    record Block(List<Statement> statements) implements Statement {}

    /** A call that ignores the results. */
    record Call(Expression call) implements Statement {}

    record Local(List<Variable> variables, List<Expression> values, int line) implements Statement {}

    /** A local function, which can call itself. */
    record LocalFunction(Variable variable, Expression.Function function, int line) implements Statement {}

    record Assignment(List<Expression> targets, List<Expression> values, int line) implements Statement {}

    record If(List<Branch> branches, @Nullable Block otherwise) implements Statement {}

    record Branch(Expression condition, Block block) {}

    record While(Expression condition, Block block, int line) implements Statement {}

    /** A loop with a condition at the end. The condition can use the local variables of the block. */
    record Repeat(Block block, Expression condition) implements Statement {}

    /**
     * A numeric loop.
     *
     * @param line the line of "for"
     * @param beginLine the line of "do"
     */
    record NumericFor(
            Variable variable,
            Expression first,
            Expression last,
            @Nullable Expression step,
            Block block,
            int line,
            int beginLine)
            implements Statement {}

    record GenericFor(List<Variable> variables, List<Expression> values, Block block, int line, int beginLine)
            implements Statement {}

    record Return(List<Expression> values, int line) implements Statement {}

    record Break(int line) implements Statement {}
}
