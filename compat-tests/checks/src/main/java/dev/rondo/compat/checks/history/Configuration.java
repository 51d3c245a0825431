package dev.rondo.compat.checks.history;

import java.util.Arrays;

/**
 * A point that a search has reached: the state of the key, and the steps that took effect already. Immutable.
 *
 * @param overwritten number of steps that were called before the last overwrite took effect. Another overwrite among
 *     them may have happened just before that one, without a trace.
 * @param taken the numbers of the steps that took effect, ascending. Steps that have returned are left out.
 */
record Configuration(int state, int overwritten, int... taken) {
    static final Configuration START = new Configuration(Step.START, 0);

    boolean hasTaken(int number) {
        return taken.length > 0 && Arrays.binarySearch(taken, number) >= 0;
    }

    /** Returns the configuration after a step. {@code called} is the number of steps called so far. */
    Configuration take(int number, Step step, int called) {
        return new Configuration(step.next(), step.isOverwrite() ? called : overwritten, with(number));
    }

    /** Returns the same configuration with another state. */
    Configuration in(int other) {
        return new Configuration(other, overwritten, taken);
    }

    /** Returns the configuration after a step that left no trace. */
    Configuration take(int number) {
        return new Configuration(state, overwritten, with(number));
    }

    private int[] with(int number) {
        int place = -Arrays.binarySearch(taken, number) - 1;
        int[] more = new int[taken.length + 1];
        System.arraycopy(taken, 0, more, 0, place);
        more[place] = number;
        System.arraycopy(taken, place, more, place + 1, taken.length - place);
        return more;
    }

    /** Leaves out a step that has returned. */
    Configuration forget(int number) {
        int place = Arrays.binarySearch(taken, number);
        int[] fewer = new int[taken.length - 1];
        System.arraycopy(taken, 0, fewer, 0, place);
        System.arraycopy(taken, place + 1, fewer, place, fewer.length - place);
        return new Configuration(state, overwritten, fewer);
    }
}
