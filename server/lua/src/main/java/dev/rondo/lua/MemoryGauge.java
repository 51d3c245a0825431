package dev.rondo.lua;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Measures the memory of all objects that the scripts of a machine can reach, like a garbage collector. The time
 * depends on the number of these objects, so measurements only follow large allocations.
 */
public final class MemoryGauge {
    /** Memory that a host function uses while it works. It counts as memory of the script. */
    public interface Held {
        /** Returns the size without the strings. */
        long bytes();

        /** Returns the strings of the script that the host function refers to. */
        default List<LuaString> strings() {
            return List.of();
        }
    }

    private static final AtomicInteger LAST = new AtomicInteger();

    private static final int NUMBER_BYTES = 16;
    private static final int STRING_BYTES = 40;
    private static final int FRAME_BYTES = 88;
    private static final int CLOSURE_BYTES = 40;
    private static final int CELL_BYTES = 16;
    private static final int COROUTINE_BYTES = 64;
    private static final int REFERENCE_BYTES = 4;

    private final int id = LAST.incrementAndGet();
    private final Deque<Object> toVisit = new ArrayDeque<>();
    private long bytes;

    private MemoryGauge() {}

    /** Returns the approximate number of bytes that the calls of a machine use, with all objects that they refer to. */
    public static long measure(VirtualMachine machine) {
        MemoryGauge gauge = new MemoryGauge();
        gauge.add(machine.thread());
        gauge.addAll(machine.held());
        return gauge.sum();
    }

    /** Returns the approximate number of bytes that a value uses, with all objects that it refers to. */
    public static long measure(@Nullable Object value) {
        MemoryGauge gauge = new MemoryGauge();
        gauge.add(value);
        return gauge.sum();
    }

    /**
     * Returns the approximate number of bytes that several values use. Objects that they share count once. The table
     * {@code excluded} does not count, and neither do objects that the values reach only through it.
     */
    public static long measureTogether(List<?> values, LuaTable excluded) {
        MemoryGauge gauge = new MemoryGauge();
        excluded.measuredBy = gauge.id;
        values.forEach(gauge::add);
        return gauge.sum();
    }

    private long sum() {
        while (!toVisit.isEmpty()) {
            Object next = toVisit.pop();
            if (next instanceof LuaTable table) {
                visit(table);
            } else if (next instanceof Prototype code) {
                visit(code);
            } else if (next instanceof Closure closure) {
                visit(closure);
            } else if (next instanceof Coroutine coroutine) {
                visit(coroutine);
            }
        }
        return bytes;
    }

    private void add(@Nullable Object value) {
        if (value instanceof Double) {
            bytes += NUMBER_BYTES;
        } else if (value instanceof LuaString string) {
            if (string.measuredBy != id) {
                string.measuredBy = id;
                bytes += STRING_BYTES + string.length();
            }
        } else if (value instanceof LuaTable table) {
            if (table.measuredBy != id) {
                table.measuredBy = id;
                toVisit.push(table);
            }
        } else if (value instanceof Closure closure) {
            if (closure.measuredBy != id) {
                closure.measuredBy = id;
                toVisit.push(closure);
            }
        } else if (value instanceof Prototype code) {
            if (code.measuredBy != id) {
                code.measuredBy = id;
                toVisit.push(code);
            }
        } else if (value instanceof Coroutine coroutine) {
            if (coroutine.measuredBy != id) {
                coroutine.measuredBy = id;
                toVisit.push(coroutine);
            }
        } else if (value instanceof Coroutine.Wrapper function) {
            add(function.coroutine());
        } else if (value instanceof Held memory) {
            bytes += memory.bytes();
            memory.strings().forEach(this::add);
        } else if (value instanceof Cell cell) {
            bytes += CELL_BYTES;
            add(cell.value); // counted once for each closure that shares it, which are rarely many
        }
    }

    private void addAll(@Nullable Object[] values) {
        bytes += (long) REFERENCE_BYTES * values.length;
        for (Object value : values) {
            add(value);
        }
    }

    private void visit(LuaTable table) {
        bytes += table.sizeBytes();
        add(table.metatable());
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            add(table.valueAt(at));
            add(table.keyAt(at));
        }
    }

    private void visit(Prototype code) {
        bytes += code.sizeBytes;
        addAll(code.constants);
        addAll(code.functions);
    }

    private void visit(Closure closure) {
        bytes += CLOSURE_BYTES;
        add(closure.prototype);
        add(closure.globals);
        addAll(closure.upvalues);
    }

    private void visit(Coroutine coroutine) {
        bytes += COROUTINE_BYTES;
        add(coroutine.body);
        add(coroutine.resumer);
        for (Frame frame = coroutine.frame; frame != null; frame = frame.caller) {
            bytes += FRAME_BYTES;
            add(frame.closure);
            addAll(frame.registers);
            addAll(frame.extra);
            addAll(frame.open);
        }
    }
}
