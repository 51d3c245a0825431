package dev.rondo.lua;

/**
 * The instructions of a {@link Prototype}. Each instruction is a {@code long}. It has the operation in the lowest byte,
 * and the operands a (16 bits, unsigned), b and c (20 bits each, signed). An operand called "value" is a register, or a
 * constant if it is negative.
 *
 * <p>These are constants and not an enum, so that the machine's switch compiles to a single table.
 */
final class Op {
    /** a = value b. */
    static final int MOVE = 0;
    /** Registers a to b = nil. */
    static final int LOAD_NIL = 1;
    /** a = a new {@link Cell} with the value of a. */
    static final int NEW_CELL = 2;
    /** a = the value of the cell in b. */
    static final int GET_CELL = 3;
    /** Sets the cell in a to value b. */
    static final int SET_CELL = 4;
    /** a = upvalue b. */
    static final int GET_UPVALUE = 5;
    /** Upvalue a = value b. */
    static final int SET_UPVALUE = 6;
    /** a = the global variable that constant b names. */
    static final int GET_GLOBAL = 7;
    /** The global variable that constant c names = value b. */
    static final int SET_GLOBAL = 8;
    /** a = b[value c]. */
    static final int GET_INDEX = 9;
    /** a[value b] = value c. */
    static final int SET_INDEX = 10;
    /** a + 1 = b; a = b[value c]. */
    static final int SELF = 11;
    /** a = a table with room for b elements and c fields. */
    static final int NEW_TABLE = 12;
    /** Puts the b registers after a, or all of them, into the table in a, from index c on. */
    static final int SET_LIST = 13;
    /** a = value b + value c. The next five instructions work in the same way. */
    static final int ADD = 14;

    static final int SUBTRACT = 15;
    static final int MULTIPLY = 16;
    static final int DIVIDE = 17;
    static final int MODULO = 18;
    static final int POWER = 19;
    /** a = -(value b). */
    static final int NEGATE = 20;
    /** a = #(value b). */
    static final int LENGTH = 21;
    /** a = the concatenation of the registers b to c. */
    static final int CONCAT = 22;
    /** Skips b instructions. Jumps back if b is negative. */
    static final int JUMP = 23;
    /**
     * Executes the next instruction, a jump, only if value b has the truth value a. The next three instructions work in
     * the same way.
     */
    static final int IF = 24;
    /** Tests value b == value c. */
    static final int IF_EQUAL = 25;

    static final int IF_LESS = 26;
    static final int IF_LESS_EQUAL = 27;
    /** Calls a with the b registers after it, or all of them. Puts c results, or all, into the registers from a on. */
    static final int CALL = 28;
    /** Calls a with b arguments and returns its results. A RETURN follows, for host functions. */
    static final int TAIL_CALL = 29;
    /** Returns b registers from a on, or all. */
    static final int RETURN = 30;
    /** Starts a loop from a to a + 1 in steps of a + 2. Skips b instructions, to the FOR_LOOP. */
    static final int FOR_PREPARE = 31;
    /**
     * Adds the step to the number. Unless that passes the end, sets a + 3 to the number and jumps by b instructions.
     */
    static final int FOR_LOOP = 32;
    /** Calls a with a + 1 and a + 2. Puts c results into the registers from a + 3 on. */
    static final int ITERATE = 33;
    /** If a + 3 is not nil, copies it to a + 2 and jumps by b instructions. */
    static final int ITERATE_LOOP = 34;
    /** a = a closure of inner function b. */
    static final int CLOSURE = 35;
    /** Puts b of the arguments after the named ones, or all of them, into the registers from a on. */
    static final int VARARG = 36;

    /** Operand b or c for a variable number of values. */
    static final int ALL = -1;

    private static final int MAX_B = (1 << 19) - 1;

    private Op() {}

    static long encode(int operation, int a, int b, int c) {
        if (a < 0 || a > 0xffff || Math.abs(b) > MAX_B || Math.abs(c) > MAX_B) {
            throw new IllegalArgumentException("an operand is too large");
        }
        return operation | (long) a << 8 | (long) (b & 0xfffff) << 24 | (long) c << 44;
    }

    static int operation(long instruction) {
        return (int) instruction & 0xff;
    }

    static int a(long instruction) {
        return (int) (instruction >>> 8) & 0xffff;
    }

    static int c(long instruction) {
        return (int) (instruction >> 44);
    }
}
