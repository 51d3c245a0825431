package dev.rondo.lua;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The code of one function while it is compiled: its instructions, constants and registers. */
final class Code {
    private static final int MAX_REGISTERS = 250;
    private static final int MAX_CONSTANTS = (1 << 18) - 1;

    /** Jumps to a target that is not known yet. */
    static final class Jumps {
        private final List<Integer> from = new ArrayList<>();
    }

    private final String source;
    private final Lexer lexer;
    private long[] instructions = new long[16];
    private int[] lines = new int[16];
    private VariableName[] @Nullable [] names = new VariableName[16][];
    private int size;
    private final Map<Object, Integer> constantNumbers = new HashMap<>();
    private final List<@Nullable Object> constants = new ArrayList<>();
    private int nil; // operand of the constant nil; 0 if there is none yet
    private int free;
    private int registers = 2; // minimum for every function

    /** Creates empty code. {@code lexer} creates the errors. */
    Code(String source, Lexer lexer) {
        this.source = source;
        this.lexer = lexer;
    }

    String source() {
        return source;
    }

    // ---- instructions ----

    /** Returns the index of the next instruction. */
    int here() {
        return size;
    }

    /** Adds an instruction and returns its index. {@code operands} are the names of its operands in error messages. */
    int emit(int line, int operation, int a, int b, int c, @Nullable VariableName... operands) throws SyntaxError {
        if (size == instructions.length) {
            instructions = Arrays.copyOf(instructions, 2 * size);
            lines = Arrays.copyOf(lines, 2 * size);
            names = Arrays.copyOf(names, 2 * size);
        }
        if (size > MAX_CONSTANTS) {
            throw lexer.bareError("control structure too long");
        }
        instructions[size] = Op.encode(operation, a, b, c);
        lines[size] = line;
        names[size] = operands.length == 0 ? null : operands;
        return size++;
    }

    /** Adds a jump to a later instruction. */
    void jump(int line, Jumps to) throws SyntaxError {
        to.from.add(emit(line, Op.JUMP, 0, 0, 0));
    }

    void jumpBack(int line, int target) throws SyntaxError {
        emit(line, Op.JUMP, 0, target - size - 1, 0);
    }

    /** Sets the target of the jumps to the next instruction. */
    void patchToHere(Jumps jumps) {
        jumps.from.forEach(from -> direct(from, size));
    }

    /** Sets the target of an instruction that has a jump in its operand b. */
    void direct(int from, int to) {
        operands(from, to - from - 1, Op.c(instructions[from]));
    }

    /** Replaces the operands b and c of an instruction. */
    void operands(int at, int b, int c) {
        instructions[at] = Op.encode(Op.operation(instructions[at]), Op.a(instructions[at]), b, c);
    }

    // ---- constants ----

    /** Returns the operand for a constant. It is negative. */
    int constant(@Nullable Object value) throws SyntaxError {
        if (value == null) {
            nil = nil == 0 ? add(null) : nil;
            return nil;
        }
        Integer known = constantNumbers.get(value);
        if (known == null) {
            known = add(value);
            constantNumbers.put(value, known);
        }
        return known;
    }

    private int add(@Nullable Object value) throws SyntaxError {
        if (constants.size() > MAX_CONSTANTS) {
            throw lexer.bareError("constant table overflow");
        }
        constants.add(value);
        return -constants.size();
    }

    // ---- registers ----

    /** Returns the first free register. All registers after it are free, too. */
    int free() {
        return free;
    }

    /**
     * Makes {@code from} the first free register. This frees the registers from there on, or allocates those below it.
     */
    void free(int from) throws SyntaxError {
        free = from;
        if (free > registers) {
            if (free > MAX_REGISTERS) {
                throw lexer.bareError("function or expression too complex");
            }
            registers = free;
        }
    }

    /** Allocates a register. */
    int take() throws SyntaxError {
        free(free + 1);
        return free - 1;
    }

    // ---- the result ----

    long[] instructions() {
        return Arrays.copyOf(instructions, size);
    }

    int[] lines() {
        return Arrays.copyOf(lines, size);
    }

    VariableName[] @Nullable [] names() {
        return Arrays.copyOf(names, size);
    }

    @Nullable Object[] constants() {
        return constants.toArray();
    }

    int registers() {
        return registers;
    }
}
