package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * How far a search has come in the time of the history: which steps were called, and which have returned. For one
 * thread.
 */
final class Progress {
    private final Steps steps;
    private final List<Integer> open = new ArrayList<>();
    private final BitSet returned = new BitSet();
    private int called;

    Progress(Steps steps) {
        this.steps = steps;
    }

    /** Goes on until just before a certain step returns. */
    void goTo(int returning) {
        long atNs = steps.get(returning).operation().returnNs();
        while (called < steps.size() && steps.get(called).operation().callNs() <= atNs) {
            if (steps.get(called).isCertain()) {
                open.add(called);
            }
            called++;
        }
    }

    void end(int returning) {
        open.remove(Integer.valueOf(returning));
        returned.set(returning);
    }

    /** The number of steps that were called. These are the ones with the numbers below. */
    int called() {
        return called;
    }

    /** The certain steps that were called and have not returned, in the order of the calls. */
    List<Integer> open() {
        return open;
    }

    /** The first certain step that has not returned. There must be one. */
    int oldest() {
        return open.get(0);
    }

    boolean hasReturned(int number) {
        return returned.get(number);
    }
}
