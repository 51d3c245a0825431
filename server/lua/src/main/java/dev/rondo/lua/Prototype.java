package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/** The compiled code of a function. It never changes, so any thread may run it. */
public final class Prototype {
    /**
     * Maximum size of a source. The compiler needs up to 100 times this memory, and several threads may compile at the
     * same time.
     */
    private static final long MAX_SOURCE_BYTES =
            Math.max(1 << 16, Runtime.getRuntime().maxMemory() >> 10);

    private static final int BYTES_PER_INSTRUCTION = 16;
    private static final int BYTES_PER_NAMES = 24;
    private static final int BYTES_PER_NAME = 84; // including its text
    private static final int MAX_SHOWN = 60;
    private static final int MAX_SHOWN_IN_SYNTAX_ERRORS = 80;

    final String source;
    final long[] code;
    final @Nullable Object[] constants;
    final Prototype[] functions;
    /**
     * Where closures find their upvalues: in a register of the enclosing function, or in its upvalue ~n if n is
     * negative.
     */
    final int[] upvalues;

    final int parameters;
    final boolean isVararg;
    final boolean hasArgumentTable;
    final int registers;
    int measuredBy; // ID of the last MemoryGauge that counted it; two threads that measure at once may count it twice
    /** Size of the instructions, with their lines and the names of their operands. */
    final long sizeBytes;

    private final int[] lines;
    private final VariableName[] @Nullable [] names;

    Prototype(Code code, Prototype[] functions, int[] upvalues, FunctionBody body) {
        this.source = code.source();
        this.code = code.instructions();
        this.constants = code.constants();
        this.lines = code.lines();
        this.names = code.names();
        this.sizeBytes = (long) BYTES_PER_INSTRUCTION * this.code.length + nameBytes(names);
        this.registers = code.registers();
        this.functions = functions;
        this.upvalues = upvalues;
        this.parameters = body.parameters().size();
        this.isVararg = body.isVararg();
        this.hasArgumentTable = body.argumentTable().stream().anyMatch(FunctionBody.ArgumentTable::isFilled);
    }

    private static long nameBytes(VariableName[] @Nullable [] names) {
        long bytes = 0;
        for (VariableName[] each : names) {
            bytes += each == null ? 0 : BYTES_PER_NAMES + (long) BYTES_PER_NAME * each.length;
        }
        return bytes;
    }

    /**
     * Compiles a chunk of source.
     *
     * @param from the index at which the source begins
     * @param name the name of the chunk. Error messages show a name that starts with '@' or '=' as it is, and any other
     *     name as source.
     */
    public static Prototype compile(byte[] source, int from, String name) throws SyntaxError {
        return compile(source, from, name, 0);
    }

    /** Like {@link #compile(byte[], int, String)}, while {@code levels} calls by the host are active. */
    static Prototype compile(byte[] source, int from, String name, int levels) throws SyntaxError {
        if (source.length - from > MAX_SOURCE_BYTES) {
            throw new SyntaxError("not enough memory");
        }
        Lexer lexer = new Lexer(source, from, shown(name, MAX_SHOWN_IN_SYNTAX_ERRORS));
        try {
            return FunctionCompiler.compile(Parser.parse(lexer, levels), name, lexer);
        } catch (StackOverflowError e) { // an expression with tens of thousands of operators
            throw new SyntaxError("chunk has too many syntax levels");
        }
    }

    /** Returns the line of an instruction. */
    int line(int instruction) {
        return lines[instruction];
    }

    /** Returns the name of an instruction's operand for error messages; null if it has none. */
    @Nullable VariableName name(int instruction, int operand) {
        VariableName[] all = names[instruction];
        return all == null || operand >= all.length ? null : all[operand];
    }

    /** Returns a chunk's name as error messages show it. */
    static String shown(String name) {
        return shown(name, MAX_SHOWN);
    }

    private static String shown(String name, int size) {
        if (name.startsWith("=")) {
            return name.substring(1, Math.min(name.length(), size));
        }
        if (name.startsWith("@")) {
            int most = size - " '...' ".length() - 1;
            return name.length() - 1 <= most ? name.substring(1) : "..." + name.substring(name.length() - most);
        }
        int lineEnd = 0;
        while (lineEnd < name.length() && name.charAt(lineEnd) != '\n' && name.charAt(lineEnd) != '\r') {
            lineEnd++;
        }
        int length = Math.min(lineEnd, size - " [string \"...\"] ".length() - 1);
        return "[string \"" + name.substring(0, length) + (length < name.length() ? "...\"]" : "\"]");
    }
}
