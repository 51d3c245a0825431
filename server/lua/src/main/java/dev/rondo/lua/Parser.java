package dev.rondo.lua;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the statements of Lua 5.1 source into a syntax tree. {@link ExpressionParser} parses the expressions. */
final class Parser {
    /** Maximum nesting depth of blocks, functions and expressions. */
    private static final int MAX_LEVELS = 200;

    private final Lexer lexer;
    private final ExpressionParser expressions;
    private Scope scope;
    private int levels;

    private Parser(Lexer lexer) {
        this.lexer = lexer;
        this.scope = new Scope(null, lexer, 0);
        this.expressions = new ExpressionParser(lexer, this);
    }

    /** Parses a whole chunk. {@code levels} nesting levels are already in use. */
    static FunctionBody parse(Lexer lexer, int levels) throws SyntaxError {
        Parser parser = new Parser(lexer);
        parser.levels = levels;
        parser.scope.isVararg = true;
        lexer.advance();
        Statement.Block block = parser.block();
        parser.expect(Token.END_OF_FILE);
        return new FunctionBody(List.of(), true, List.of(), List.of(), block, 0, lexer.line());
    }

    Scope scope() {
        return scope;
    }

    /** Enters a nesting level, up to {@link #ascend}. */
    void descend() throws SyntaxError {
        levels++;
        if (levels > MAX_LEVELS) {
            throw lexer.bareError("chunk has too many syntax levels");
        }
    }

    void ascend() {
        levels--;
    }

    // ---- tokens ----

    private boolean skip(Token token) throws SyntaxError {
        if (lexer.token != token) {
            return false;
        }
        lexer.advance();
        return true;
    }

    boolean skip(char single) throws SyntaxError {
        if (!lexer.is(single)) {
            return false;
        }
        lexer.advance();
        return true;
    }

    private void expect(Token token) throws SyntaxError {
        if (lexer.token != token) {
            throw lexer.error("'" + token.text + "' expected");
        }
    }

    void expect(char single) throws SyntaxError {
        if (!skip(single)) {
            throw lexer.error("'" + single + "' expected");
        }
    }

    /** Skips the end of a construct that began in {@code beginLine}, or throws an error if the end is missing. */
    private void close(Token end, Token begin, int beginLine) throws SyntaxError {
        if (!skip(end)) {
            throw unclosed(end.text, begin.text, beginLine);
        }
    }

    /** Like {@link #close(Token, Token, int)}. */
    void close(char end, char begin, int beginLine) throws SyntaxError {
        if (!skip(end)) {
            throw unclosed(String.valueOf(end), String.valueOf(begin), beginLine);
        }
    }

    private SyntaxError unclosed(String end, String begin, int beginLine) {
        return lexer.error(
                beginLine == lexer.line()
                        ? "'" + end + "' expected"
                        : "'" + end + "' expected (to close '" + begin + "' at line " + beginLine + ")");
    }

    LuaString name() throws SyntaxError {
        expect(Token.NAME);
        LuaString name = (LuaString) lexer.value;
        lexer.advance();
        return name;
    }

    // ---- functions ----

    /** Parses a function from its parameters on. */
    Expression.Function function(boolean isMethod, int line) throws SyntaxError {
        scope = new Scope(scope, lexer, line);
        List<Variable> parameters = new ArrayList<>();
        expect('(');
        if (isMethod) {
            parameters.add(new Variable(LuaString.of("self")));
        }
        if (!lexer.is(')')) {
            do {
                if (skip(Token.VARARG)) {
                    scope.isVararg = true;
                } else if (lexer.token == Token.NAME) {
                    parameters.add(new Variable(name()));
                } else {
                    throw lexer.error("<name> or '...' expected");
                }
            } while (!scope.isVararg && skip(','));
        }
        for (Variable parameter : parameters) {
            scope.declare(parameter);
        }
        Variable argumentTable = scope.isVararg ? new Variable(LuaString.of("arg")) : null;
        if (argumentTable != null) {
            scope.declare(argumentTable);
        }
        expect(')');
        Statement.Block block = block();
        int lastLine = lexer.line();
        close(Token.END, Token.FUNCTION, line);
        Scope inner = scope;
        scope = inner.outer() == null ? inner : inner.outer();
        return new Expression.Function(new FunctionBody(
                parameters,
                inner.isVararg,
                argumentTable == null
                        ? List.of()
                        : List.of(new FunctionBody.ArgumentTable(argumentTable, !inner.usesVarargs)),
                inner.upvalues(),
                block,
                line,
                lastLine));
    }

    // ---- blocks ----

    private boolean isBlockEnd() {
        return switch (lexer.token) {
            case ELSE, ELSEIF, END, UNTIL, END_OF_FILE -> true;
            default -> false;
        };
    }

    private Statement.Block block() throws SyntaxError {
        int mark = scope.mark();
        Statement.Block block = statements();
        scope.leave(mark);
        return block;
    }

    /** Parses a block. Its variables stay visible after it. */
    private Statement.Block statements() throws SyntaxError {
        List<Statement> statements = new ArrayList<>();
        descend();
        boolean isLast = false;
        while (!isLast && !isBlockEnd()) {
            isLast = lexer.token == Token.RETURN || lexer.token == Token.BREAK;
            statements.add(statement());
            skip(';');
        }
        ascend();
        return new Statement.Block(statements);
    }

    private Statement.Block loopBlock() throws SyntaxError {
        scope.loops++;
        Statement.Block block = block();
        scope.loops--;
        return block;
    }

    // ---- statements ----

    private Statement statement() throws SyntaxError {
        int line = lexer.line();
        return switch (lexer.token) {
            case IF -> ifStatement(line);
            case WHILE -> {
                lexer.advance();
                Expression condition = expressions.complete();
                expect(Token.DO);
                lexer.advance();
                Statement.Block block = loopBlock();
                close(Token.END, Token.WHILE, line);
                yield new Statement.While(condition, block, line);
            }
            case DO -> {
                lexer.advance();
                Statement.Block block = block();
                close(Token.END, Token.DO, line);
                yield block;
            }
            case FOR -> forStatement(line);
            case REPEAT -> repeat(line);
            case FUNCTION -> functionStatement(line);
            case LOCAL -> {
                lexer.advance();
                yield skip(Token.FUNCTION) ? localFunction() : local();
            }
            case RETURN -> {
                lexer.advance();
                List<Expression> values = isBlockEnd() || lexer.is(';') ? List.of() : expressions.list();
                yield new Statement.Return(values, lexer.lastLine());
            }
            case BREAK -> {
                lexer.advance();
                if (scope.loops == 0) {
                    throw lexer.error("no loop to break");
                }
                yield new Statement.Break(lexer.lastLine());
            }
            default -> callOrAssignment();
        };
    }

    private Statement ifStatement(int line) throws SyntaxError {
        List<Statement.Branch> branches = new ArrayList<>();
        Statement.Block otherwise = null;
        do {
            lexer.advance();
            Expression condition = expressions.complete();
            expect(Token.THEN);
            lexer.advance();
            branches.add(new Statement.Branch(condition, block()));
        } while (lexer.token == Token.ELSEIF);
        if (skip(Token.ELSE)) {
            otherwise = block();
        }
        close(Token.END, Token.IF, line);
        return new Statement.If(branches, otherwise);
    }

    private Statement repeat(int line) throws SyntaxError {
        int mark = scope.mark();
        lexer.advance();
        scope.loops++;
        Statement.Block block = statements();
        close(Token.UNTIL, Token.REPEAT, line);
        Expression condition = expressions.complete();
        scope.loops--;
        scope.leave(mark);
        return new Statement.Repeat(block, condition);
    }

    private Statement forStatement(int line) throws SyntaxError {
        int mark = scope.mark();
        lexer.advance();
        Variable first = new Variable(name());
        Statement loop;
        if (lexer.is('=')) {
            loop = numericFor(first, line);
        } else if (lexer.is(',') || lexer.token == Token.IN) {
            loop = genericFor(first);
        } else {
            throw lexer.error("'=' or 'in' expected");
        }
        close(Token.END, Token.FOR, line);
        scope.leave(mark);
        return loop;
    }

    private Statement numericFor(Variable variable, int line) throws SyntaxError {
        lexer.advance();
        Expression first = expressions.complete();
        expect(',');
        Expression last = expressions.complete();
        Expression step = skip(',') ? expressions.complete() : null;
        declareHidden();
        expect(Token.DO);
        lexer.advance();
        int beginLine = lexer.lastLine();
        scope.declare(variable);
        Statement.Block block = loopBlock();
        return new Statement.NumericFor(variable, first, last, step, block, line, beginLine);
    }

    private Statement genericFor(Variable first) throws SyntaxError {
        List<Variable> variables = new ArrayList<>(List.of(first));
        while (skip(',')) {
            variables.add(new Variable(name()));
        }
        expect(Token.IN);
        lexer.advance();
        int valuesLine = lexer.line();
        List<Expression> values = expressions.list();
        declareHidden();
        expect(Token.DO);
        lexer.advance();
        int beginLine = lexer.lastLine();
        for (Variable variable : variables) {
            scope.declare(variable);
        }
        Statement.Block block = loopBlock();
        return new Statement.GenericFor(variables, values, block, valuesLine, beginLine);
    }

    /** Declares the three internal values of a loop, which count as local variables. */
    private void declareHidden() throws SyntaxError {
        for (String name : new String[] {"(for index)", "(for limit)", "(for step)"}) {
            scope.declare(new Variable(LuaString.of(name)));
        }
    }

    private Statement functionStatement(int line) throws SyntaxError {
        lexer.advance();
        Expression target = scope.resolve(name());
        boolean isMethod = false;
        while (!isMethod && (lexer.is('.') || lexer.is(':'))) {
            isMethod = lexer.is(':');
            target.line(lexer.lastLine());
            lexer.advance();
            target = new Expression.Index(target, new Expression.Constant(name()));
        }
        Expression.Function function = function(isMethod, line);
        function.line(lexer.lastLine());
        return new Statement.Assignment(List.of(target), List.of(function), line);
    }

    private Statement localFunction() throws SyntaxError {
        Variable variable = new Variable(name());
        scope.declare(variable);
        Expression.Function function = function(false, lexer.line());
        function.line(lexer.lastLine());
        return new Statement.LocalFunction(variable, function, lexer.lastLine());
    }

    private Statement local() throws SyntaxError {
        List<Variable> variables = new ArrayList<>();
        do {
            variables.add(new Variable(name()));
        } while (skip(','));
        List<Expression> values = skip('=') ? expressions.list() : List.of();
        for (Variable variable : variables) {
            scope.declare(variable);
        }
        return new Statement.Local(variables, values, lexer.lastLine());
    }

    private Statement callOrAssignment() throws SyntaxError {
        Expression first = expressions.primary();
        if (first instanceof Expression.Call) {
            return new Statement.Call(first);
        }
        List<Expression> targets = new ArrayList<>();
        Expression target = first;
        while (true) {
            if (!isTarget(target)) {
                throw lexer.error("syntax error");
            }
            targets.add(target);
            if (!skip(',')) {
                break;
            }
            target = expressions.primary();
            scope.check(targets.size(), MAX_LEVELS - levels + 1, "variables in assignment");
        }
        expect('=');
        List<Expression> values = expressions.list();
        return new Statement.Assignment(targets, values, lexer.lastLine());
    }

    private static boolean isTarget(@Nullable Expression expression) {
        return expression instanceof Expression.Local
                || expression instanceof Expression.Upvalue
                || expression instanceof Expression.Global
                || expression instanceof Expression.Index;
    }
}
