package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ObjectSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes a new tree in which some matches are changed. The old tree stays as it is, so a command that fails at its last
 * match has changed nothing. Inner values change before outer ones, and later ones before earlier ones. So no change
 * moves a value that still waits for its own.
 */
final class Edit {
    private static final int STEPS_PER_CHANGE = 4;
    private static final Comparator<Target> ORDER =
            Comparator.comparing(Target::route, (one, other) -> Arrays.compare(other, one));

    /** Changes one match. */
    @FunctionalInterface
    interface Change {
        /** Takes the index of the match and its present value. Returns the new value, or null to remove it. */
        @Nullable Object apply(int index, Object value);
    }

    private record Target(int index, int[] route) {
        boolean isWithin(int[] outer, int depth) {
            return route.length >= depth && Arrays.equals(route, 0, depth, outer, 0, depth);
        }
    }

    private final List<Target> targets = new ArrayList<>(1);
    private final Budget budget;
    private int next;

    private Edit(Budget budget) {
        this.budget = budget;
    }

    /** An edit of all matches that pass a test. A value that has matched twice changes twice. */
    static Edit of(List<Match> matches, Predicate<Object> test, Budget budget) {
        Edit edit = new Edit(budget);
        for (int i = 0; i < matches.size(); i++) {
            Match match = matches.get(i);
            if (test.test(match.value())) {
                budget.spend(STEPS_PER_CHANGE + match.depth() / 2L);
                budget.allocate(ObjectSize.MEMBER_BYTES * (1 + match.depth() / 2));
                edit.targets.add(new Target(i, match.route()));
            }
        }
        edit.targets.sort(ORDER);
        return edit;
    }

    /** The same edit without repeated matches, and without those inside other matches. */
    Edit outermost() {
        Edit edit = new Edit(budget);
        int[] outer = null;
        for (int i = targets.size() - 1; i >= 0; i--) {
            Target target = targets.get(i);
            if (outer == null || !target.isWithin(outer, outer.length)) {
                edit.targets.add(target);
                outer = target.route;
            }
        }
        Collections.reverse(edit.targets);
        return edit;
    }

    int size() {
        return targets.size();
    }

    /** Returns the new root. Only an {@link #outermost} edit may remove values, and none may remove the root. */
    Object apply(Object root, Change change) {
        next = 0;
        return targets.isEmpty() ? root : Objects.requireNonNull(rewrite(root, 0, change));
    }

    /** Handles all targets at or below a value. The value is on the route of the next target. */
    private @Nullable Object rewrite(Object original, int depth, Change change) {
        int[] route = targets.get(next).route;
        Object value = original;
        while (value != null && next < targets.size() && targets.get(next).isWithin(route, depth)) {
            Target target = targets.get(next);
            if (target.route.length == depth) {
                value = change.apply(target.index, value);
                next++;
            } else {
                Container container = (Container) value;
                int position = target.route[depth];
                Object child = rewrite(container.get(position), depth + 1, change);
                value = child == null ? container.without(position, budget) : container.with(position, child);
            }
        }
        return value;
    }
}
