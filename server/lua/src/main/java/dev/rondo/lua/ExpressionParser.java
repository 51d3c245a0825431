package dev.rondo.lua;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses expressions for {@link Parser}. */
final class ExpressionParser {
    private static final int UNARY_PRIORITY = 8;

    private final Lexer lexer;
    private final Parser parser;

    ExpressionParser(Lexer lexer, Parser parser) {
        this.lexer = lexer;
        this.parser = parser;
    }

    /** Parses an expression and sets its line. */
    Expression complete() throws SyntaxError {
        Expression expression = expression(0);
        expression.line(lexer.lastLine());
        return expression;
    }

    /** Parses one or more expressions, separated by commas. */
    List<Expression> list() throws SyntaxError {
        List<Expression> list = new ArrayList<>();
        Expression last = expression(0);
        while (parser.skip(',')) {
            last.line(lexer.lastLine());
            list.add(last);
            last = expression(0);
        }
        last.line(lexer.lastLine());
        list.add(last);
        return list;
    }

    /** Parses an expression up to the first operator that binds no more strongly than {@code limit}. */
    private Expression expression(int limit) throws SyntaxError {
        parser.descend();
        Expression left;
        Operator unary = unary();
        if (unary == null) {
            left = simple();
        } else {
            lexer.advance();
            Expression operand = expression(UNARY_PRIORITY);
            operand.line(lexer.lastLine());
            left = new Expression.Unary(unary, operand);
            left.line(lexer.lastLine());
        }
        Operator operator = binary();
        while (operator != null && operator.left > limit) {
            lexer.advance();
            left.line(lexer.lastLine());
            Expression right = expression(operator.right);
            right.line(lexer.lastLine());
            left = new Expression.Binary(operator, left, right);
            left.line(lexer.lastLine());
            operator = binary();
        }
        parser.ascend();
        return left;
    }

    private @Nullable Operator unary() {
        if (lexer.token == Token.NOT) {
            return Operator.NOT;
        }
        return lexer.is('-') ? Operator.NEGATE : lexer.is('#') ? Operator.LENGTH : null;
    }

    private @Nullable Operator binary() {
        return switch (lexer.token) {
            case CONCAT -> Operator.CONCAT;
            case NOT_EQUAL -> Operator.NOT_EQUAL;
            case EQUAL -> Operator.EQUAL;
            case LESS_EQUAL -> Operator.LESS_EQUAL;
            case GREATER_EQUAL -> Operator.GREATER_EQUAL;
            case AND -> Operator.AND;
            case OR -> Operator.OR;
            case SINGLE ->
                switch (lexer.single) {
                    case '+' -> Operator.ADD;
                    case '-' -> Operator.SUBTRACT;
                    case '*' -> Operator.MULTIPLY;
                    case '/' -> Operator.DIVIDE;
                    case '%' -> Operator.MODULO;
                    case '^' -> Operator.POWER;
                    case '<' -> Operator.LESS;
                    case '>' -> Operator.GREATER;
                    default -> null;
                };
            default -> null;
        };
    }

    private Expression simple() throws SyntaxError {
        Expression expression;
        switch (lexer.token) {
            case NUMBER, STRING -> expression = new Expression.Constant(lexer.value);
            case NIL -> expression = new Expression.Constant(null);
            case TRUE -> expression = new Expression.Constant(true);
            case FALSE -> expression = new Expression.Constant(false);
            case VARARG -> {
                if (!parser.scope().isVararg) {
                    throw lexer.error("cannot use '...' outside a vararg function");
                }
                parser.scope().usesVarargs = true;
                expression = new Expression.Vararg();
            }
            case FUNCTION -> {
                lexer.advance();
                return parser.function(false, lexer.line());
            }
            default -> {
                return lexer.is('{') ? table() : primary();
            }
        }
        lexer.advance();
        return expression;
    }

    /** Parses a variable or an expression in parentheses, with all indexes and calls that follow it. */
    Expression primary() throws SyntaxError {
        Expression expression = prefix();
        while (true) {
            if (lexer.is('.')) {
                expression.line(lexer.lastLine());
                lexer.advance();
                expression = new Expression.Index(expression, new Expression.Constant(parser.name()));
            } else if (lexer.is('[')) {
                expression.line(lexer.lastLine());
                expression = new Expression.Index(expression, key());
            } else if (lexer.is(':')) {
                lexer.advance();
                LuaString method = parser.name();
                expression.line(lexer.lastLine());
                expression = call(expression, method);
            } else if (lexer.is('(') || lexer.is('{') || lexer.token == Token.STRING) {
                expression.line(lexer.lastLine());
                expression = call(expression, null);
            } else {
                return expression;
            }
        }
    }

    private Expression prefix() throws SyntaxError {
        if (lexer.token == Token.NAME) {
            return parser.scope().resolve(parser.name());
        }
        int line = lexer.line();
        if (!parser.skip('(')) {
            throw lexer.error("unexpected symbol");
        }
        Expression inner = expression(0);
        parser.close(')', '(', line);
        inner.line(lexer.lastLine());
        Expression single = new Expression.Single(inner);
        single.line(lexer.lastLine());
        return single;
    }

    private Expression key() throws SyntaxError {
        parser.expect('[');
        Expression key = complete();
        parser.expect(']');
        return key;
    }

    private Expression call(Expression function, @Nullable LuaString method) throws SyntaxError {
        int line = lexer.line();
        List<Expression> arguments;
        if (lexer.token == Token.STRING) {
            arguments = List.of(new Expression.Constant(lexer.value));
            lexer.advance();
        } else if (lexer.is('{')) {
            arguments = List.of(table());
        } else if (lexer.is('(')) {
            if (line != lexer.lastLine()) {
                throw lexer.error("ambiguous syntax (function call x new statement)");
            }
            lexer.advance();
            arguments = lexer.is(')') ? List.of() : arguments();
            parser.close(')', '(', line);
            if (!arguments.isEmpty()) {
                arguments.getLast().line(lexer.lastLine());
            }
        } else {
            throw lexer.error("function arguments expected");
        }
        Expression call = new Expression.Call(function, method, arguments);
        call.line(line);
        return call;
    }

    /** Like {@link #list}, but does not set the line of the last expression. */
    private List<Expression> arguments() throws SyntaxError {
        List<Expression> arguments = new ArrayList<>();
        arguments.add(expression(0));
        while (parser.skip(',')) {
            arguments.getLast().line(lexer.lastLine());
            arguments.add(expression(0));
        }
        return arguments;
    }

    private Expression table() throws SyntaxError {
        int line = lexer.line();
        List<Expression.Entry> entries = new ArrayList<>();
        parser.expect('{');
        while (!lexer.is('}')) {
            entries.add(entry());
            if (!parser.skip(',') && !parser.skip(';')) {
                break;
            }
            entries.getLast().value().line(lexer.lastLine());
        }
        parser.close('}', '{', line);
        if (!entries.isEmpty()) {
            entries.getLast().value().line(lexer.lastLine());
        }
        Expression table = new Expression.Table(entries);
        table.line(line);
        return table;
    }

    private Expression.Entry entry() throws SyntaxError {
        Expression key = null;
        if (lexer.is('[')) {
            key = key();
        } else if (lexer.token == Token.NAME && lexer.isFollowedBy('=')) {
            key = new Expression.Constant(parser.name());
        }
        if (key == null) {
            return new Expression.Entry(null, expression(0));
        }
        parser.expect('=');
        return new Expression.Entry(key, complete());
    }
}
