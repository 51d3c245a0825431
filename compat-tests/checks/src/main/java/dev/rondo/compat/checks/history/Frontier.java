package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.List;

/**
 * The configurations that a search has reached. One configuration covers another if both have the same state and the
 * first allows everything that the second allows. Covered configurations are dropped. So steps with an unknown outcome
 * do not multiply the configurations. For one thread.
 */
final class Frontier {
    private final Steps steps;
    private final int maxSize;
    private final List<Configuration> configurations = new ArrayList<>();
    private boolean isIncomplete;

    Frontier(Steps steps, int maxSize) {
        this.steps = steps;
        this.maxSize = maxSize;
    }

    List<Configuration> configurations() {
        return configurations;
    }

    /** Whether a configuration was dropped because there were too many. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    /**
     * Adds a configuration, unless another one covers it or there are too many. Returns whether it was added.
     *
     * @param oldest the oldest step that has not returned
     */
    boolean add(Configuration added, int oldest) {
        for (Configuration each : configurations) {
            if (each.state() == added.state() && covers(each, added, oldest)) {
                return false;
            }
        }
        configurations.removeIf(each -> each.state() == added.state() && covers(added, each, oldest));
        if (configurations.size() >= maxSize) {
            isIncomplete = true;
            return false;
        }
        configurations.add(added);
        return true;
    }

    /** Whether {@code a} covers {@code b}. Both have the same state. */
    private boolean covers(Configuration a, Configuration b, int oldest) {
        if (a.overwritten() < b.overwritten() && b.overwritten() > oldest) {
            return false;
        }
        int i = 0;
        int j = 0;
        while (i < a.taken().length || j < b.taken().length) {
            int ofA = i < a.taken().length ? a.taken()[i] : steps.size();
            int ofB = j < b.taken().length ? b.taken()[j] : steps.size();
            if (ofA < ofB && !isGain(ofA) || ofB < ofA && !isCost(ofB, a)) {
                return false;
            }
            i += ofA <= ofB ? 1 : 0;
            j += ofB <= ofA ? 1 : 0;
        }
        return true;
    }

    /** Whether a configuration is better off after this step: the step must happen, and changes nothing. */
    private boolean isGain(int number) {
        Step step = steps.get(number);
        return step.isCertain() && step.isRead();
    }

    /** Whether {@code other}, which has not taken this step, is better off: it may still take it, but need not. */
    private boolean isCost(int number, Configuration other) {
        Step step = steps.get(number);
        return !step.isCertain() || step.isOverwrite() && number < other.overwritten();
    }
}
