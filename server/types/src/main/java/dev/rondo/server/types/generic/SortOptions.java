package dev.rondo.server.types.generic;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.keyspace.KeySlot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of SORT. Immutable.
 *
 * @param descending whether to reverse the order
 * @param alpha whether to compare bytes instead of numbers
 * @param unsorted whether to keep the order of the source, because BY names no key
 * @param by the pattern for the weight of an element; null if the element is its own weight
 * @param gets the patterns for the results of each element; empty for the element itself
 * @param offset the number of elements to skip
 * @param count maximum number of elements in the result; all if negative
 * @param target the key for the result; null to reply with the result
 */
record SortOptions(
        boolean descending,
        boolean alpha,
        boolean unsorted,
        @Nullable SortPattern by,
        List<SortPattern> gets,
        long offset,
        long count,
        byte @Nullable [] target) {
    private static final int FIRST = 2;

    static SortOptions parse(Call call, boolean mayStore) {
        boolean descending = false;
        boolean alpha = false;
        boolean unsorted = false;
        SortPattern by = null;
        List<SortPattern> gets = new ArrayList<>(0);
        long offset = 0;
        long count = -1;
        byte[] target = null;
        for (int i = FIRST; i < call.count(); i++) {
            byte[] option = call.argument(i);
            int following = call.count() - i - 1;
            if (Arguments.is(option, "asc") || Arguments.is(option, "desc")) {
                descending = Arguments.is(option, "desc");
            } else if (Arguments.is(option, "alpha")) {
                alpha = true;
            } else if (Arguments.is(option, "limit") && following >= 2) {
                offset = call.longArgument(++i);
                count = call.longArgument(++i);
            } else if (Arguments.is(option, "store") && following >= 1 && mayStore) {
                target = call.argument(++i);
            } else if (Arguments.is(option, "by") && following >= 1) {
                by = new SortPattern(call.argument(++i));
                unsorted |= !by.namesKeys();
                if (by.namesKeys()) {
                    checkUnnamedKeys(call, "BY", by);
                }
            } else if (Arguments.is(option, "get") && following >= 1) {
                SortPattern get = new SortPattern(call.argument(++i));
                checkUnnamedKeys(call, "GET", get);
                gets.add(get);
            } else {
                throw CommandException.syntax();
            }
        }
        return new SortOptions(descending, alpha, unsorted, by, gets, offset, count, target);
    }

    /** Rejects a pattern if the command could miss some of its keys, or if they could be forbidden for the client. */
    private static void checkUnnamedKeys(Call call, String option, SortPattern pattern) {
        if (call.isCluster() && !pattern.staysIn(KeySlot.of(call.argument(1)))) {
            throw new CommandException("ERR " + option + " option of SORT denied in Cluster mode when keys formed by"
                    + " the pattern may be in different slots.");
        }
        if (pattern.namesKeys() && call.isOnCopies()) {
            throw new CommandException("ERR " + option + " option of SORT denied in a request with several slots.");
        }
        if (!call.mayReadAnyKey()) {
            throw new CommandException("ERR " + option + " option of SORT denied due to insufficient ACL permissions.");
        }
    }

    /** The same options, but sorted by the bytes of the elements. */
    SortOptions byBytes() {
        return new SortOptions(descending, true, false, null, gets, offset, count, target);
    }

    /** The keys among the arguments: the source, and the target of the last STORE. */
    static int[] keyPositions(byte[][] arguments) {
        int targetAt = 0;
        for (int i = FIRST; i + 1 < arguments.length; i++) {
            if (Arguments.is(arguments[i], "limit")) {
                i += 2;
            } else if (Arguments.is(arguments[i], "by") || Arguments.is(arguments[i], "get")) {
                i++;
            } else if (Arguments.is(arguments[i], "store")) {
                targetAt = ++i;
            }
        }
        return targetAt == 0 ? new int[] {1} : new int[] {1, targetAt};
    }

    /** Whether the arguments contain patterns that name further keys. */
    static boolean namesKeys(byte[][] arguments) {
        for (int i = FIRST; i + 1 < arguments.length; i++) {
            boolean pattern = Arguments.is(arguments[i], "by") || Arguments.is(arguments[i], "get");
            if (pattern && new SortPattern(arguments[i + 1]).namesKeys()) {
                return true;
            }
        }
        return false;
    }
}
