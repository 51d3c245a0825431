package dev.rondo.lua;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements Lua's operators for values of all types, including metatables and error messages. */
final class Operations {
    static final LuaString CALL = LuaString.of("__call");
    static final LuaString INDEX = LuaString.of("__index");
    private static final LuaString NEW_INDEX = LuaString.of("__newindex");
    /** Maximum number of tables in a chain of {@code __index} or {@code __newindex}. */
    private static final int MAX_REFERENCES = 100;
    /** Maximum number of values that take no steps from the budget. */
    private static final int FEW = 64;

    private static final Operator[] OPERATORS = Operator.values();
    private static final LuaString[] EVENTS =
            Stream.of(OPERATORS).map(operator -> LuaString.of(operator.event)).toArray(LuaString[]::new);

    private final VirtualMachine machine;
    private final LuaTable strings;

    Operations(VirtualMachine machine, LuaTable strings) {
        this.machine = machine;
        this.strings = strings;
    }

    // ---- types ----

    static String typeName(@Nullable Object value) {
        if (value == null) {
            return "nil";
        }
        if (value instanceof LuaString) {
            return "string";
        }
        if (value instanceof Double) {
            return "number";
        }
        if (value instanceof LuaTable) {
            return "table";
        }
        if (value instanceof Boolean) {
            return "boolean";
        }
        return value instanceof Coroutine ? "thread" : isFunction(value) ? "function" : "userdata";
    }

    static boolean isFunction(@Nullable Object value) {
        return value instanceof Closure
                || value instanceof HostFunction
                || value instanceof ControlFunction
                || value instanceof Coroutine.Wrapper;
    }

    @Nullable LuaTable metatable(@Nullable Object value) {
        if (value instanceof LuaTable table) {
            return table.metatable();
        }
        return value instanceof LuaString ? strings : null;
    }

    private static LuaString event(Operator operator) {
        return EVENTS[operator.ordinal()];
    }

    /** Returns a field of the value's metatable; null if there is none. */
    @Nullable Object metamethod(@Nullable Object value, LuaString event) {
        LuaTable metatable = metatable(value);
        return metatable == null ? null : metatable.get(event);
    }

    /** Calls a metamethod and returns its first result. */
    private @Nullable Object call(@Nullable Object metamethod, @Nullable Object... arguments) {
        @Nullable Object[] results = machine.callMetamethod(metamethod, arguments);
        return results.length == 0 ? null : results[0];
    }

    // ---- errors ----

    LuaError typeError(@Nullable Object value, String action, @Nullable VariableName name) {
        String type = typeName(value);
        return LuaError.ofOperation(
                name == null
                        ? "attempt to " + action + " a " + type + " value"
                        : "attempt to " + action + " " + name.kind() + " '" + name.name() + "' (a " + type + " value)");
    }

    private LuaError comparisonError(@Nullable Object left, @Nullable Object right) {
        String one = typeName(left);
        String other = typeName(right);
        return LuaError.ofOperation(
                one.equals(other)
                        ? "attempt to compare two " + one + " values"
                        : "attempt to compare " + one + " with " + other);
    }

    // ---- tables ----

    @Nullable Object index(@Nullable Object value, @Nullable Object key) {
        Object in = value;
        for (int i = 0; i < MAX_REFERENCES; i++) {
            Object metamethod;
            if (in instanceof LuaTable table) {
                Object found = table.get(key);
                LuaTable metatable = table.metatable();
                if (found != null || metatable == null) {
                    return found;
                }
                metamethod = metatable.get(INDEX);
                if (metamethod == null) {
                    return null;
                }
            } else {
                metamethod = metamethod(in, INDEX);
                if (metamethod == null) {
                    throw typeError(in, "index", i == 0 ? machine.operandName(0) : null);
                }
            }
            if (isFunction(metamethod)) {
                return call(metamethod, in, key);
            }
            in = metamethod;
        }
        throw LuaError.ofOperation("loop in gettable");
    }

    void setIndex(@Nullable Object value, @Nullable Object key, @Nullable Object element) {
        machine.spendFor(key);
        Object in = value;
        for (int i = 0; i < MAX_REFERENCES; i++) {
            Object metamethod;
            if (in instanceof LuaTable table) {
                LuaTable metatable = table.metatable();
                if (metatable == null || table.isReadOnly() || table.get(key) != null) {
                    table.put(key, element);
                    return;
                }
                metamethod = metatable.get(NEW_INDEX);
                if (metamethod == null) {
                    table.put(key, element);
                    return;
                }
            } else {
                metamethod = metamethod(in, NEW_INDEX);
                if (metamethod == null) {
                    throw typeError(in, "index", i == 0 ? machine.operandName(0) : null);
                }
            }
            if (isFunction(metamethod)) {
                call(metamethod, in, key, element);
                return;
            }
            in = metamethod;
        }
        throw LuaError.ofOperation("loop in settable");
    }

    double rawLength(@Nullable Object value) {
        return value instanceof LuaString string
                ? string.length()
                : value instanceof LuaTable t ? machine.length(t) : 0;
    }

    Object length(@Nullable Object value) {
        if (value instanceof LuaTable || value instanceof LuaString) {
            return rawLength(value);
        }
        throw typeError(value, "get length of", machine.operandName(0));
    }

    // ---- numbers ----

    static Operator operator(int instruction) {
        return OPERATORS[instruction - Op.ADD];
    }

    @Nullable Object arithmetic(Operator operator, @Nullable Object left, @Nullable Object right) {
        machine.spendFor(left);
        machine.spendFor(right);
        Double x = VirtualMachine.toNumber(left);
        Double y = x == null ? null : VirtualMachine.toNumber(right);
        if (x != null && y != null) {
            return calculate(operator, x, y);
        }
        Object metamethod = metamethod(left, event(operator));
        if (metamethod == null) {
            metamethod = metamethod(right, event(operator));
        }
        if (metamethod != null) {
            return call(metamethod, left, right);
        }
        boolean isLeft = x == null;
        throw typeError(isLeft ? left : right, "perform arithmetic on", machine.operandName(isLeft ? 0 : 1));
    }

    private static double calculate(Operator operator, double x, double y) {
        return switch (operator) {
            case ADD -> x + y;
            case SUBTRACT -> x - y;
            case MULTIPLY -> x * y;
            case DIVIDE -> x / y;
            case MODULO -> x - Math.floor(x / y) * y;
            default -> Math.pow(x, y);
        };
    }

    @Nullable Object negate(@Nullable Object value) {
        machine.spendFor(value);
        Double number = VirtualMachine.toNumber(value);
        if (number != null) {
            return -number;
        }
        Object metamethod = metamethod(value, event(Operator.NEGATE));
        if (metamethod != null) {
            return call(metamethod, value, value);
        }
        throw typeError(value, "perform arithmetic on", machine.operandName(0));
    }

    /**
     * Converts the initial value, the limit and the step of a loop to numbers, and subtracts one step from the initial
     * value.
     */
    void prepareLoop(@Nullable Object[] registers, int from) {
        String[] names = {"initial value", "limit", "step"};
        for (int i = 0; i < names.length; i++) {
            machine.spendFor(registers[from + i]);
            Double number = VirtualMachine.toNumber(registers[from + i]);
            if (number == null) {
                throw LuaError.ofOperation("'for' " + names[i] + " must be a number");
            }
            registers[from + i] = number;
        }
        registers[from] = (Double) registers[from] - (Double) registers[from + 2];
    }

    // ---- comparisons ----

    @SuppressWarnings("ReferenceEquality")
    static boolean isSame(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Double x) {
            return right instanceof Double y && x.doubleValue() == y.doubleValue();
        }
        return left == right || left instanceof LuaString && left.equals(right);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isEqual(@Nullable Object left, @Nullable Object right) {
        if (left != right) {
            machine.spendFor(left);
        }
        if (isSame(left, right)) {
            return true;
        }
        if (!(left instanceof LuaTable && right instanceof LuaTable)) {
            return false;
        }
        Object metamethod = metamethod(left, event(Operator.EQUAL));
        return metamethod != null
                && isSame(metamethod, metamethod(right, event(Operator.EQUAL)))
                && VirtualMachine.isTrue(call(metamethod, left, right));
    }

    boolean isLess(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Double x && right instanceof Double y) {
            return x < y;
        }
        if (left instanceof LuaString x && right instanceof LuaString y) {
            machine.spendFor(x);
            return x.compareTo(y) < 0;
        }
        Boolean ordered = ordered(Operator.LESS, left, right);
        if (ordered == null) {
            throw comparisonError(left, right);
        }
        return ordered;
    }

    boolean isLessOrEqual(@Nullable Object left, @Nullable Object right) {
        if (left instanceof Double x && right instanceof Double y) {
            return x <= y;
        }
        if (left instanceof LuaString x && right instanceof LuaString y) {
            machine.spendFor(x);
            return x.compareTo(y) <= 0;
        }
        Boolean ordered = ordered(Operator.LESS_EQUAL, left, right);
        if (ordered != null) {
            return ordered;
        }
        ordered = ordered(Operator.LESS, right, left);
        if (ordered == null) {
            throw comparisonError(left, right);
        }
        return !ordered;
    }

    /** Compares two values with their common metamethod. Returns null if they have none. */
    private @Nullable Boolean ordered(Operator operator, @Nullable Object left, @Nullable Object right) {
        Object metamethod = typeName(left).equals(typeName(right)) ? metamethod(left, event(operator)) : null;
        if (metamethod == null || !isSame(metamethod, metamethod(right, event(operator)))) {
            return null;
        }
        return VirtualMachine.isTrue(call(metamethod, left, right));
    }

    // ---- strings ----

    /**
     * Concatenates registers from the last to the first. Values that are neither strings nor numbers use a metamethod.
     */
    @Nullable Object concatenate(Frame frame, int first, int last) {
        @Nullable Object[] registers = frame.registers;
        Object right = registers[last];
        int next = last - 1;
        while (next >= first) {
            LuaString end = VirtualMachine.toLuaString(right);
            if (end == null || VirtualMachine.toLuaString(registers[next]) == null) {
                right = joinOthers(registers[next], right, next - first);
                next--;
                continue;
            }
            int from = next;
            while (from > first && isText(registers[from - 1])) {
                from--;
            }
            right = join(registers, from, next, end);
            next = from - 1;
        }
        return right;
    }

    private static boolean isText(@Nullable Object value) {
        return value instanceof LuaString || value instanceof Double;
    }

    private LuaString join(@Nullable Object[] registers, int from, int to, LuaString end) {
        byte[][] pieces = new byte[to - from + 1][];
        long length = end.length();
        for (int i = 0; i < pieces.length; i++) {
            LuaString piece = VirtualMachine.toLuaString(registers[from + i]);
            pieces[i] = piece == null ? new byte[0] : piece.bytes();
            length += pieces[i].length;
        }
        machine.spendBytes(length);
        byte[] joined = new byte[(int) length];
        int at = 0;
        for (byte[] piece : pieces) {
            System.arraycopy(piece, 0, joined, at, piece.length);
            at += piece.length;
        }
        System.arraycopy(end.bytes(), 0, joined, at, end.length());
        return LuaString.of(joined);
    }

    private @Nullable Object joinOthers(@Nullable Object left, @Nullable Object right, int operand) {
        Object metamethod = metamethod(left, event(Operator.CONCAT));
        if (metamethod == null) {
            metamethod = metamethod(right, event(Operator.CONCAT));
        }
        if (metamethod != null) {
            return call(metamethod, left, right);
        }
        boolean isRight = isText(left);
        throw typeError(isRight ? right : left, "concatenate", machine.operandName(isRight ? operand + 1 : operand));
    }

    // ---- functions ----

    static Closure closure(Frame frame, int number) {
        Prototype prototype = frame.prototype.functions[number];
        Cell[] upvalues = new Cell[prototype.upvalues.length];
        for (int i = 0; i < upvalues.length; i++) {
            int from = prototype.upvalues[i];
            upvalues[i] = from >= 0 ? (Cell) frame.registers[from] : frame.closure.upvalues[~from];
        }
        return new Closure(prototype, upvalues, frame.closure.globals);
    }

    static LuaTable argumentTable(@Nullable Object[] arguments) {
        LuaTable table = new LuaTable(arguments.length, 1);
        for (int i = 0; i < arguments.length; i++) {
            table.put(i + 1, arguments[i]);
        }
        table.put("n", (double) arguments.length);
        return table;
    }

    /** Creates an empty table with room for {@code elements} elements and {@code fields} other keys. */
    LuaTable newTable(int elements, int fields) {
        if (elements + fields > FEW) {
            machine.spendBytes((long) LuaTable.ELEMENT_BYTES * elements + (long) LuaTable.NODE_BYTES * fields);
        }
        return new LuaTable(elements, fields);
    }

    /**
     * Returns the values from a register on. There can be thousands of them, so this takes steps from the budget before
     * anything changes.
     */
    @Nullable Object[] allValues(Frame frame, int register) {
        @Nullable Object[] values = frame.values(register, Op.ALL);
        if (values.length > FEW) {
            machine.spendBytes((long) LuaTable.ELEMENT_BYTES * values.length);
        }
        return values;
    }

    void setList(Frame frame, int register, int count, int first) {
        LuaTable table = (LuaTable) frame.registers[register];
        @Nullable Object[] values = count == Op.ALL ? allValues(frame, register + 1) : frame.values(register + 1, count);
        table.ensureElements(first + values.length - 1);
        for (int i = 0; i < values.length; i++) {
            table.put(first + i, values[i]);
        }
    }
}
