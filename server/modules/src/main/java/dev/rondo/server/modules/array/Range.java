package dev.rondo.server.modules.array;

import dev.rondo.server.command.Call;

/** The indexes from {@code start} to {@code end}, with both ends. They are unsigned, and may descend. */
record Range(long start, long end) {
    static final Range ALL = new Range(0, Indexes.LAST);

    /** Parses an argument and the one after it. */
    static Range parse(Call call, int at) {
        return new Range(Indexes.parse(call.argument(at)), Indexes.parse(call.argument(at + 1)));
    }

    boolean descends() {
        return Indexes.isBelow(end, start);
    }

    long low() {
        return descends() ? end : start;
    }

    long high() {
        return descends() ? start : end;
    }
}
