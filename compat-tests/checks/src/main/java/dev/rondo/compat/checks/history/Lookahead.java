package dev.rondo.compat.checks.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognises configurations from which no order is possible: a later step needs a state that nothing can restore. If
 * values are unique, this ends nearly all wrong guesses at once.
 */
final class Lookahead {
    /** How many uncertain steps in a row are considered to find out whether a state is needed. */
    private static final int MAX_DEPTH = 4;

    private final Steps steps;
    private final Progress progress;

    Lookahead(Steps steps, Progress progress) {
        this.steps = steps;
        this.progress = progress;
    }

    /** Whether a step still needs a state that the configuration has left or missed, and no step can restore it. */
    boolean isStuck(Configuration configuration, int state) {
        return isMissing(configuration, state, MAX_DEPTH) && !canReach(configuration, state, null);
    }

    /**
     * Whether another state than the present one is needed: by a certain step, or by the only step that leads to a
     * state that is needed itself.
     */
    private boolean isMissing(Configuration configuration, int state, int depth) {
        if (configuration.state() == state) {
            return false;
        }
        if (isAnyLeft(steps.certainFrom(state), configuration)) {
            return true;
        }
        for (Spares each : steps.sparesFrom(state)) {
            int next = each.step().next();
            if (depth > 0
                    && each.isAnyLeft(configuration)
                    && isMissing(configuration, next, depth - 1)
                    && !canReach(configuration, next, each.step())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a step is left that leads to this state and does something else than {@code except}. */
    private boolean canReach(Configuration configuration, int state, @Nullable Step except) {
        return isAnyLeft(steps.certainTo(state), configuration)
                || steps.sparesTo(state).stream()
                        .anyMatch(each ->
                                (except == null || !each.step().isLike(except)) && each.isAnyLeft(configuration));
    }

    /** Whether one of these certain steps, which are ascending, has not taken effect. */
    private boolean isAnyLeft(List<Integer> numbers, Configuration configuration) {
        for (int i = numbers.size() - 1; i >= 0 && numbers.get(i) >= progress.oldest(); i--) {
            int number = numbers.get(i);
            if (!progress.hasReturned(number) && !configuration.hasTaken(number)) {
                return true;
            }
        }
        return false;
    }
}
