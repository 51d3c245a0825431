package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ObjectSize;
import java.util.ArrayList;
import java.util.List;

/**
 * A parsed path. It belongs to one command.
 *
 * @param isLegacy whether the path is in the syntax of RedisJSON 1. It finds the same values, but replies have only one
 */
record JsonPath(List<Segment> segments, boolean isLegacy) {
    /** What commands use if they get no path. */
    static final JsonPath DEFAULT = new JsonPath(List.of(), true);

    /**
     * One step down.
     *
     * @param selectors several in a union
     * @param isRecursive whether the selectors apply at every depth, after {@code ..}
     */
    record Segment(List<Selector> selectors, boolean isRecursive) {
        private boolean isStatic() {
            return !isRecursive
                    && selectors.size() == 1
                    && (selectors.get(0) instanceof Selector.Name || selectors.get(0) instanceof Selector.Index);
        }
    }

    boolean isRoot() {
        return segments.isEmpty();
    }

    /** Whether the path names one place, whatever the document is. */
    boolean isStatic() {
        return segments.stream().allMatch(Segment::isStatic);
    }

    /** The end of a static path that is not the root. */
    Selector last() {
        return segments.getLast().selectors.getFirst();
    }

    JsonPath parent() {
        return new JsonPath(segments.subList(0, segments.size() - 1), isLegacy);
    }

    /** All matches, in Redis's order. A value can match several times. */
    List<Match> find(Object root, Budget budget) {
        List<Match> matches = new ArrayList<>(1);
        new Search(root, budget).walk(segments, 0, Match.ofRoot(root), match -> {
            budget.spend(1);
            budget.allocate(ObjectSize.MEMBER_BYTES);
            matches.add(match);
        });
        return matches;
    }
}
