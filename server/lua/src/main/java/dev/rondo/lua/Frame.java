package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/** A call of a Lua function that has not returned. */
final class Frame {
    static final Object[] NONE = {};

    /** What happens to the results and errors of a call. */
    enum Mode {
        /** The results go to the registers of the caller. */
        CALL,
        /** Like CALL. The caller is a loop over an iterator. */
        ITERATION,
        /** Like CALL, with "true" before the results. Errors are caught. */
        PROTECTED,
        /** The results go to the Java code that made the call. */
        HOST,
        /** The results go to the coroutine that has resumed this one. */
        COROUTINE;

        /** Whether Lua 5.1 has a C function in between. Coroutines can't yield through C functions. */
        boolean isBarrier() {
            return this == ITERATION || this == PROTECTED || this == HOST;
        }
    }

    final Closure closure;
    final Prototype prototype;
    final @Nullable Object[] registers;
    /** The arguments after the named ones. */
    final @Nullable Object[] extra;

    final @Nullable Frame caller;
    final Mode mode;
    /** The caller's register for the first result. */
    final int target;
    /** Number of results that the caller needs, or {@link Op#ALL}. */
    final int wanted;

    /** Index of the next instruction. */
    int next;
    /**
     * The results of a call or "..." with a variable number of values. They follow the register {@code openFrom - 1}.
     */
    @Nullable Object[] open = NONE;

    int openFrom;
    /** The error handler of a PROTECTED call by {@code xpcall}. */
    @Nullable Object handler;
    /** Number of calls that this one has replaced as a tail call. */
    int replaced;

    Frame(Closure closure, @Nullable Object[] extra, @Nullable Frame caller, Mode mode, int target, int wanted) {
        this.closure = closure;
        this.prototype = closure.prototype;
        this.registers = new Object[prototype.registers];
        this.extra = extra;
        this.caller = caller;
        this.mode = mode;
        this.target = target;
        this.wanted = wanted;
    }

    /** Stores the results of a call. */
    void take(int register, int count, @Nullable Object[] results) {
        if (count == Op.ALL) {
            open = results;
            openFrom = register;
            return;
        }
        for (int i = 0; i < count; i++) {
            registers[register + i] = i < results.length ? results[i] : null;
        }
    }

    /** Returns the registers from {@code from} on. With {@link Op#ALL}, the {@link #open} values follow them. */
    @Nullable Object[] values(int from, int count) {
        int fixed = count == Op.ALL ? openFrom - from : count;
        int total = count == Op.ALL ? fixed + open.length : count;
        if (total == 0) {
            return NONE;
        }
        @Nullable Object[] values = new Object[total];
        System.arraycopy(registers, from, values, 0, fixed);
        if (total > fixed) {
            System.arraycopy(open, 0, values, fixed, open.length);
        }
        return values;
    }

    /** Returns the current line. */
    int line() {
        return prototype.line(Math.max(0, next - 1));
    }

    /** Returns the prefix of error messages, "source:line: "; "" for host code. */
    String place() {
        int line = line();
        return line == 0 ? "" : Prototype.shown(prototype.source) + ":" + line + ": ";
    }

    /** Returns the name of an operand of the current instruction for error messages; null if it has none. */
    @Nullable VariableName name(int operand) {
        return prototype.name(Math.max(0, next - 1), operand);
    }
}
