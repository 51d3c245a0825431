package dev.rondo.server.consensus.placement;

import dev.rondo.server.consensus.placement.GroupLayout.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Chooses the leader of each group among its planned voters, so that the numbers of led groups follow the weights. */
final class LeaderBalancer {
    /** A node passes the leadership of a group on, after it has got another one by the handover before. */
    private record Handover(int group, Host to, @Nullable Handover before) {}

    private final GroupLayout layout;

    private LeaderBalancer(GroupLayout layout) {
        this.layout = layout;
    }

    /** Each group must have a voter. */
    static void balance(GroupLayout layout) {
        IntStream.range(0, SlotGroups.GROUPS)
                .forEach(group -> layout.voters(group).stream()
                        .filter(host -> host.node.takesPlaces())
                        .findFirst()
                        .ifPresent(host -> layout.lead(group, host)));
        LeaderBalancer balancer = new LeaderBalancer(layout);
        while (balancer.passesOneOn()) {
            // ends, because each round evens out the counts
        }
    }

    private boolean passesOneOn() {
        Map<Host, List<Integer>> led = IntStream.range(0, SlotGroups.GROUPS)
                .boxed()
                .collect(Collectors.groupingBy(group -> layout.voters(group).get(0)));
        return layout.takers().stream().anyMatch(from -> relieves(from, host -> led.getOrDefault(host, List.of())));
    }

    /** Makes the shortest chain of handovers from a node to one that leads too few groups, if there is any. */
    private boolean relieves(Host from, Function<Host, List<Integer>> led) {
        Set<Host> reached = new HashSet<>(Set.of(from));
        Queue<Handover> chains = new ArrayDeque<>(handovers(led.apply(from), null, reached));
        while (!chains.isEmpty()) {
            Handover last = chains.remove();
            List<Integer> theirs = led.apply(last.to);
            if (GroupBalancer.evensOut(
                    led.apply(from).size(),
                    from.profile().weight(),
                    theirs.size(),
                    last.to.profile().weight())) {
                for (Handover each = last; each != null; each = each.before) {
                    layout.lead(each.group, each.to);
                }
                return true;
            }
            chains.addAll(handovers(theirs, last, reached));
        }
        return false;
    }

    /** The handovers of some groups to nodes that were not reached yet. */
    private List<Handover> handovers(List<Integer> groups, @Nullable Handover before, Set<Host> reached) {
        List<Handover> handovers = new ArrayList<>();
        for (int group : groups) {
            for (Host voter : layout.voters(group)) {
                if (voter.node.takesPlaces() && reached.add(voter)) {
                    handovers.add(new Handover(group, voter, before));
                }
            }
        }
        return handovers;
    }
}
