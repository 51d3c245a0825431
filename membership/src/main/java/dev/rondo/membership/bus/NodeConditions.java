package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The last {@link NodeCondition} of each member of the JGroups view, and the view that follows from them. A withdrawn
 * node stays in the JGroups view, so its return needs no merge of views. Not thread-safe.
 */
final class NodeConditions {
    /** Stands for the notice of a node that has never stalled. Such a node sends none. */
    private static final ControlCodec.Condition NO_NOTICE = new ControlCodec.Condition(0, NodeCondition.WORKING);

    private final Identity self;
    private final Map<Identity, ControlCodec.Condition> notices = new HashMap<>();
    private List<Identity> connected = List.of();

    NodeConditions(Identity self) {
        this.self = self;
    }

    /** Takes the members of a new JGroups view. */
    void viewChanged(List<Identity> members) {
        connected = List.copyOf(members);
        notices.keySet().removeIf(each -> !each.equals(self) && !connected.contains(each));
    }

    /** Takes a notice, unless a later one has overtaken it. Returns whether {@link #members} has changed. */
    boolean heard(Identity from, ControlCodec.Condition notice) {
        if (notice.number() <= of(from).number() || !from.equals(self) && !connected.contains(from)) {
            return false;
        }
        List<Identity> before = members();
        notices.put(from, notice);
        return !members().equals(before);
    }

    ControlCodec.Condition of(Identity member) {
        return notices.getOrDefault(member, NO_NOTICE);
    }

    /** This node and all members that have not withdrawn. Stuck ones come last, because the first one coordinates. */
    List<Identity> members() {
        return connected.stream()
                .filter(each -> each.equals(self) || of(each).condition() != NodeCondition.WITHDRAWN)
                .sorted(Comparator.comparing(
                                (Identity each) -> of(each).condition().isStuck())
                        .thenComparing(each -> of(each).condition() == NodeCondition.WITHDRAWN))
                .toList();
    }

    /** The other nodes that are in a condition. */
    Set<NodeId> others(NodeCondition condition) {
        return connected.stream()
                .filter(each -> !each.equals(self) && of(each).condition() == condition)
                .map(Identity::id)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
