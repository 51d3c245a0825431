package dev.rondo.compat.checks.history;

import java.util.List;

/**
 * Uncertain steps that do the same. They can stand for each other, so a search takes them in the order of their calls.
 *
 * @param step one of them
 * @param numbers their numbers, ascending
 */
record Spares(Step step, List<Integer> numbers) {
    static final int NONE = -1;

    /** Whether the configuration has not taken all of them. Some may not have been called yet. */
    boolean isAnyLeft(Configuration configuration) {
        return !configuration.hasTaken(numbers.getLast());
    }

    /** Returns the first one that the configuration has not taken, or {@link #NONE} if it was not yet called. */
    int next(Configuration configuration, int called) {
        for (int number : numbers) {
            if (number >= called) {
                return NONE;
            }
            if (!configuration.hasTaken(number)) {
                return number;
            }
        }
        return NONE;
    }
}
