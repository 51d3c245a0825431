package dev.rondo.compat.checks.history;

import java.util.Locale;

/** Writes times as milliseconds since the start of a history. */
final class Milliseconds {
    private Milliseconds() {}

    static String time(long atNs, long startNs) {
        return String.format(Locale.ROOT, "%.3f ms", (atNs - startNs) / 1e6);
    }

    static String period(long callNs, long returnNs, long startNs) {
        return returnNs == Operation.NO_REPLY
                ? "from " + time(callNs, startNs) + ", no reply"
                : time(callNs, startNs) + " to " + time(returnNs, startNs);
    }
}
