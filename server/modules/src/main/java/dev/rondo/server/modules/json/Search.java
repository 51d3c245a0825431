package dev.rondo.server.modules.json;

import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.modules.json.JsonPath.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** Follows paths through one document, depth first. Each recursion goes one level down, so the stack is bounded. */
record Search(Object root, Budget budget) {
    /** Reports what the segments from {@code index} on find below a value. */
    void walk(List<Segment> segments, int index, Match from, Consumer<Match> found) {
        budget.spend(1);
        if (index == segments.size()) {
            found.accept(from);
        } else if (from.value() instanceof Container container) {
            Segment segment = segments.get(index);
            budget.spend(segment.selectors().size());
            IntConsumer chosen = position -> walk(segments, index + 1, from.child(position), found);
            for (Selector selector : segment.selectors()) {
                selector.select(container, this, chosen);
            }
            for (int i = 0; segment.isRecursive() && i < container.size(); i++) {
                walk(segments, index, from.child(i), found);
            }
        }
    }

    /** The values that a path in a filter finds. */
    List<Object> values(List<Segment> segments, Object start) {
        List<Object> values = new ArrayList<>(1);
        walk(segments, 0, Match.ofRoot(start), match -> {
            budget.allocateBriefly(ObjectSize.MEMBER_BYTES * values.size());
            values.add(match.value());
        });
        return values;
    }
}
