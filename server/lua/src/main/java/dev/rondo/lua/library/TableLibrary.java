package dev.rondo.lua.library;

import static dev.rondo.lua.Arguments.nothing;
import static dev.rondo.lua.Arguments.results;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.BaseLibrary;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaStringBuilder;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import org.jspecify.annotations.Nullable;

/** Lua's module table. */
public final class TableLibrary {
    private static final int ELEMENTS_PER_STEP = 16;

    private TableLibrary() {}

    /** A new instance of the module. */
    public static LuaTable module() {
        LuaTable module = new LuaTable(0, 9);
        BaseLibrary.add(module, "concat", TableLibrary::concatenate);
        BaseLibrary.add(module, "foreach", TableLibrary::forEach);
        BaseLibrary.add(module, "foreachi", TableLibrary::forEachElement);
        BaseLibrary.add(module, "getn", call -> results((double) call.machine().length(call.table(1))));
        BaseLibrary.add(module, "maxn", TableLibrary::highestNumber);
        BaseLibrary.add(module, "insert", TableLibrary::insert);
        BaseLibrary.add(module, "remove", TableLibrary::remove);
        BaseLibrary.add(module, "setn", TableLibrary::setLength);
        BaseLibrary.add(module, "sort", TableLibrary::sort);
        return module;
    }

    private static @Nullable Object[] concatenate(Arguments call) {
        byte[] separator = call.get(2) == null ? new byte[0] : call.bytes(2);
        LuaTable table = call.table(1);
        int first = (int) call.integer(3, 1);
        int last = call.get(4) == null ? call.machine().length(table) : call.int32(4);
        LuaStringBuilder joined = new LuaStringBuilder(call.machine());
        for (long i = first; i <= last; i++) {
            Object value = table.get((int) i);
            LuaString piece = VirtualMachine.toLuaString(value);
            if (piece == null) {
                throw LuaError.placed("invalid value (" + VirtualMachine.typeName(value) + ") at index " + i
                        + " in table for 'concat'");
            }
            call.machine().spend(1);
            joined.write(piece.bytes());
            if (i < last) {
                joined.write(separator);
            }
        }
        return results(joined.build());
    }

    private static void checkFunction(Arguments call, int number) {
        if (!VirtualMachine.isFunction(call.get(number))) {
            throw call.wrongType(number, "function");
        }
    }

    private static @Nullable Object[] forEach(Arguments call) {
        LuaTable table = call.table(1);
        checkFunction(call, 2);
        for (int at = table.next(-1); at >= 0; ) {
            Object key = table.keyAt(at);
            @Nullable Object[] given = call.machine().call(call.get(2), key, table.valueAt(at));
            if (given.length > 0 && given[0] != null) {
                return results(given[0]);
            }
            at = table.next(table.positionOf(key));
        }
        return nothing();
    }

    private static @Nullable Object[] forEachElement(Arguments call) {
        LuaTable table = call.table(1);
        int length = call.machine().length(table);
        checkFunction(call, 2);
        for (int i = 1; i <= length; i++) {
            @Nullable Object[] given = call.machine().call(call.get(2), (double) i, table.get(i));
            if (given.length > 0 && given[0] != null) {
                return results(given[0]);
            }
        }
        return nothing();
    }

    private static @Nullable Object[] highestNumber(Arguments call) {
        LuaTable table = call.table(1);
        double highest = 0;
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            if (table.keyAt(at) instanceof Double number && number > highest) {
                highest = number;
            }
        }
        return results(highest);
    }

    /** Called before elements move by one position. After that, the function can't restart in another thread. */
    private static void beforeMoving(Arguments call, long elements) {
        call.machine().beforeLongWork(elements / ELEMENTS_PER_STEP);
        call.machine().beforeChange();
    }

    private static void spendForMoving(Arguments call, int element) {
        if (element % ELEMENTS_PER_STEP == 0) {
            call.machine().spend(1);
        }
    }

    private static @Nullable Object[] insert(Arguments call) {
        LuaTable table = call.table(1);
        int end = call.machine().length(table) + 1;
        if (call.count() == 2) {
            table.put(end, call.get(2));
            return nothing();
        }
        if (call.count() != 3) {
            throw LuaError.placed("wrong number of arguments to 'insert'");
        }
        int position = call.int32(2);
        end = Math.max(end, position);
        beforeMoving(call, (long) end - position);
        for (int i = end; i > position; i--) {
            spendForMoving(call, i);
            table.put(i, table.get(i - 1));
        }
        table.put(position, call.get(3));
        return nothing();
    }

    private static @Nullable Object[] remove(Arguments call) {
        LuaTable table = call.table(1);
        int end = call.machine().length(table);
        int position = (int) call.integer(2, end);
        if (position < 1 || position > end) {
            return nothing();
        }
        Object removed = table.get(position);
        beforeMoving(call, end - position);
        for (int i = position; i < end; i++) {
            spendForMoving(call, i);
            table.put(i, table.get(i + 1));
        }
        table.put(end, null);
        return results(removed);
    }

    private static @Nullable Object[] setLength(Arguments call) {
        call.table(1);
        throw LuaError.placed("'setn' is obsolete");
    }

    // ---- sorting ----

    private static @Nullable Object[] sort(Arguments call) {
        LuaTable table = call.table(1);
        int length = call.machine().length(table);
        if (call.get(2) != null) {
            checkFunction(call, 2);
        }
        call.machine().beforeLongWork(16L * length);
        call.machine().beforeChange();
        new Sorter(call.machine(), table, call.get(2)).sort(1, length);
        return nothing();
    }

    /**
     * Quicksort with the median of three as the pivot. It compares and exchanges the same elements as Lua 5.1, so that
     * equal elements end in the same order.
     */
    private record Sorter(
            VirtualMachine machine,
            LuaTable table,
            @Nullable Object order) {
        private boolean isLess(@Nullable Object left, @Nullable Object right) {
            machine.spend(1);
            if (order == null) {
                return machine.isLess(left, right);
            }
            @Nullable Object[] results = machine.call(order, left, right);
            return results.length > 0 && VirtualMachine.isTrue(results[0]);
        }

        private boolean isLess(int left, int right) {
            return isLess(table.get(left), table.get(right));
        }

        private void exchange(int one, int other) {
            Object value = table.get(one);
            table.put(one, table.get(other));
            table.put(other, value);
        }

        void sort(int from, int to) {
            int first = from;
            int last = to;
            while (first < last) {
                if (isLess(last, first)) {
                    exchange(first, last);
                }
                if (last - first == 1) {
                    return;
                }
                int middle = first + last >>> 1;
                if (isLess(middle, first)) {
                    exchange(middle, first);
                } else if (isLess(last, middle)) {
                    exchange(middle, last);
                }
                if (last - first == 2) {
                    return;
                }
                int pivot = divide(first, last, middle);
                if (pivot - first < last - pivot) { // the smaller part is sorted first
                    sort(first, pivot - 1);
                    first = pivot + 1;
                } else {
                    sort(pivot + 1, last);
                    last = pivot - 1;
                }
            }
        }

        /** Moves smaller elements before the pivot and greater ones after it. Returns the position of the pivot. */
        private int divide(int first, int last, int middle) {
            Object pivot = table.get(middle);
            exchange(middle, last - 1);
            int low = first;
            int high = last - 1;
            while (true) {
                low++;
                while (isLess(table.get(low), pivot)) {
                    check(low <= last);
                    low++;
                }
                high--;
                while (isLess(pivot, table.get(high))) {
                    check(high >= first);
                    high--;
                }
                if (high < low) {
                    exchange(last - 1, low);
                    return low;
                }
                exchange(low, high);
            }
        }

        private static void check(boolean isInside) {
            if (!isInside) {
                throw LuaError.placed("invalid order function for sorting");
            }
        }
    }
}
