package dev.rondo.lua;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Resolves the names in a function while the parser reads it. */
final class Scope {
    private static final int MAX_LOCALS = 200;
    private static final int MAX_UPVALUES = 60;

    private record NamedUpvalue(LuaString name, FunctionBody.UpvalueSource source) {}

    private final @Nullable Scope outer;
    private final Lexer lexer;
    private final int line;
    private final List<Variable> active = new ArrayList<>();
    private final List<NamedUpvalue> upvalues = new ArrayList<>();
    boolean isVararg;
    boolean usesVarargs;
    int loops;

    /** {@code line} is the first line of the function; 0 for a chunk. */
    Scope(@Nullable Scope outer, Lexer lexer, int line) {
        this.outer = outer;
        this.lexer = lexer;
        this.line = line;
    }

    @Nullable Scope outer() {
        return outer;
    }

    /** Returns the number of visible variables. {@link #leave} removes the later ones. */
    int mark() {
        return active.size();
    }

    void leave(int mark) {
        active.subList(mark, active.size()).clear();
    }

    void declare(Variable variable) throws SyntaxError {
        check(active.size() + 1, MAX_LOCALS, "local variables");
        active.add(variable);
    }

    /** Throws an error if {@code count} exceeds the limit of a function. {@code what} names the counted things. */
    void check(int count, int most, String what) throws SyntaxError {
        if (count > most) {
            String function = line == 0 ? "main function" : "function at line " + line;
            throw lexer.bareError(function + " has more than " + most + " " + what);
        }
    }

    /** Returns the variable that a name refers to. */
    Expression resolve(LuaString name) throws SyntaxError {
        Variable local = local(name);
        if (local != null) {
            return new Expression.Local(local);
        }
        int upvalue = upvalue(name);
        return upvalue < 0 ? new Expression.Global(name) : new Expression.Upvalue(upvalue, name);
    }

    private @Nullable Variable local(LuaString name) {
        for (int i = active.size() - 1; i >= 0; i--) {
            if (active.get(i).name.equals(name)) {
                return active.get(i);
            }
        }
        return null;
    }

    /** Returns the number of the upvalue with a name; -1 if no enclosing function has such a variable. */
    private int upvalue(LuaString name) throws SyntaxError {
        if (outer == null) {
            return -1;
        }
        FunctionBody.UpvalueSource source;
        Variable local = outer.local(name);
        if (local != null) {
            local.isShared = true;
            source = new FunctionBody.UpvalueSource.OfLocal(local);
        } else {
            int further = outer.upvalue(name);
            if (further < 0) {
                return -1;
            }
            source = new FunctionBody.UpvalueSource.OfUpvalue(further);
        }
        for (int i = 0; i < upvalues.size(); i++) {
            if (upvalues.get(i).source.equals(source)) {
                return i;
            }
        }
        check(upvalues.size() + 1, MAX_UPVALUES, "upvalues");
        upvalues.add(new NamedUpvalue(name, source));
        return upvalues.size() - 1;
    }

    List<FunctionBody.UpvalueSource> upvalues() {
        return upvalues.stream().map(NamedUpvalue::source).toList();
    }
}
