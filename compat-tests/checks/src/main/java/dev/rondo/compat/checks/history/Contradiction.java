package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The operations on one key at the point from which on no order explains all replies.
 *
 * @param steps some steps, in the order of their calls
 * @param isProven whether these steps contradict each other, whatever the replies of all others were. Then the history
 *     has no order, even if the search for one had to give up.
 * @param sources other steps that leave a state that these steps have found
 */
record Contradiction(List<Step> steps, boolean isProven, List<Step> sources) {
    /** How many steps of each kind may belong to a contradiction. */
    private static final int MAX_OF_KIND = 4;

    private static final int MAX_SOURCES = 4;

    /** Finds the point at which a quick search fails. */
    static Contradiction in(List<Step> history) {
        List<Step> certain = history.stream()
                .filter(Step::isCertain)
                .sorted(Comparator.comparingLong(each -> each.operation().returnNs()))
                .toList();
        List<Step> candidates = candidates(certain.subList(0, end(certain, history)));
        boolean isProven = contradict(candidates, history);
        List<Step> steps = new ArrayList<>(isProven ? shrink(candidates, history) : candidates);
        steps.sort(Comparator.comparingLong(each -> each.operation().callNs()));
        return new Contradiction(steps, isProven, sources(steps, history));
    }

    /** Returns how many steps must have returned until a quick search finds no order for them. */
    private static int end(List<Step> certain, List<Step> history) {
        int low = 0;
        int high = certain.size();
        while (high - low > 1) {
            int middle = (low + high) / 2;
            if (search(certain.subList(0, middle), history) == Verdict.Answer.HOLDS) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return high;
    }

    /** Returns the steps that can have to do with the failure of the last one. */
    private static List<Step> candidates(List<Step> steps) {
        Step failed = steps.getLast();
        Predicate<Step> isBefore =
                each -> each.operation().returnNs() < failed.operation().callNs();
        Set<Step> found = new LinkedHashSet<>(last(steps, each -> true));
        found.addAll(last(steps, isBefore));
        found.addAll(last(steps, isBefore.and(each -> !each.isRead())));
        found.addAll(last(steps, failed::hasToDoWith));
        found.addAll(last(steps, each -> failed.needs(each.next())));
        return List.copyOf(found);
    }

    private static List<Step> last(List<Step> steps, Predicate<Step> wanted) {
        List<Step> found = new ArrayList<>();
        for (int i = steps.size() - 1; i >= 0 && found.size() < MAX_OF_KIND; i--) {
            if (wanted.test(steps.get(i))) {
                found.add(steps.get(i));
            }
        }
        return found;
    }

    /** Leaves out every step without which the others still contradict each other. */
    private static List<Step> shrink(List<Step> steps, List<Step> history) {
        List<Step> core = steps;
        for (Step each : steps) {
            List<Step> fewer =
                    core.stream().filter(other -> !other.equals(each)).toList();
            core = contradict(fewer, history) ? fewer : core;
        }
        return core;
    }

    private static boolean contradict(List<Step> steps, List<Step> history) {
        return search(steps, history) == Verdict.Answer.VIOLATED;
    }

    /**
     * Searches for an order that explains the replies of these steps, if all others have an unknown outcome. An order
     * of the whole history would also explain this weaker one.
     */
    private static Verdict.Answer search(List<Step> steps, List<Step> history) {
        long endNs = steps.stream()
                .mapToLong(each -> each.operation().returnNs())
                .max()
                .orElse(0);
        Set<Step> certain = Set.copyOf(steps);
        List<Step> weaker = history.stream()
                .filter(each -> each.operation().callNs() <= endNs)
                .map(each -> certain.contains(each) ? each : each.uncertain())
                .toList();
        return OrderSearch.quick(new Steps(weaker));
    }

    private static List<Step> sources(List<Step> steps, List<Step> history) {
        return history.stream()
                .filter(each -> !steps.contains(each) && steps.stream().anyMatch(other -> other.needs(each.next())))
                .limit(MAX_SOURCES)
                .toList();
    }
}
