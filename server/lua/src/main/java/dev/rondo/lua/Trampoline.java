package dev.rondo.lua;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wraps any callable value in a closure, which calls the value with all its arguments. {@link VirtualMachine} needs
 * this where it can call only closures.
 */
final class Trampoline {
    private static final Prototype CODE = code();

    private Trampoline() {}

    static Closure closure(@Nullable Object function) {
        return function instanceof Closure closure
                ? closure
                : new Closure(CODE, new Cell[] {new Cell(function)}, new LuaTable());
    }

    private static Prototype code() {
        try {
            Code code = new Code("=[C]", new Lexer(new byte[0], 0, ""));
            code.free(2);
            code.emit(0, Op.GET_UPVALUE, 0, 0, 0);
            code.emit(0, Op.VARARG, 1, Op.ALL, 0);
            code.emit(0, Op.TAIL_CALL, 0, Op.ALL, 0);
            code.emit(0, Op.RETURN, 0, Op.ALL, 0);
            Statement.Block empty = new Statement.Block(List.of());
            FunctionBody body = new FunctionBody(List.of(), true, List.of(), List.of(), empty, 0, 0);
            return new Prototype(code, new Prototype[0], new int[] {0}, body);
        } catch (SyntaxError e) {
            throw new IllegalStateException(e);
        }
    }
}
