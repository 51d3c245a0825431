package dev.rondo.server.command;

import java.util.Arrays;

/**
 * The arguments of LMPOP, ZMPOP and their blocking forms: {@code numkeys key [key ...] end [COUNT count]}.
 *
 * @param atStart whether elements are popped at the start of a collection, and not at its end
 */
public record MultiPop(byte[][] keys, boolean atStart, long count) {
    /**
     * Parses the arguments from {@code numkeys} on.
     *
     * @param start the word for the start of a collection, in lower case
     * @param end the same for its end
     */
    public static MultiPop parse(Call call, int numKeysAt, String start, String end) {
        long keys =
                Arguments.toLong(call.argument(numKeysAt), 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
        if (keys >= call.count() - numKeysAt - 1) {
            throw CommandException.syntax();
        }
        int endAt = numKeysAt + 1 + (int) keys;
        boolean atStart = Arguments.isFirstOf(call.argument(endAt), start, end);
        return new MultiPop(
                Arrays.copyOfRange(call.arguments(), numKeysAt + 1, endAt), atStart, countOption(call, endAt + 1));
    }

    /** Parses the option COUNT, which must be the last one. */
    private static long countOption(Call call, int at) {
        if (at == call.count()) {
            return 1;
        }
        if (at + 1 >= call.count() || !Arguments.is(call.argument(at), "count")) {
            throw CommandException.syntax();
        }
        long count = Arguments.toLong(call.argument(at + 1), 1, Long.MAX_VALUE, "ERR count should be greater than 0");
        if (at + 2 != call.count()) {
            throw CommandException.syntax();
        }
        return count;
    }
}
