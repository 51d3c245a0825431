package dev.rondo.server.consensus.placement;

import dev.rondo.server.consensus.placement.PlannedNode.State;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which nodes vote in the one group of a replicated server. A pure function:
 *
 * <ul>
 *   <li>Every node that is up votes, unless it leaves.
 *   <li>A new node takes the place of an absent voter, since it is probably that node with an empty folder.
 *       If that voter returns, the guess was wrong, and it takes the place of another absent one.
 *   <li>Otherwise an absent voter stays. But a group of four or six drops an overdue one, which lowers its quorum.
 * </ul>
 *
 * <p>The plan chooses no leader, because each switch pauses all clients.
 */
public final class ReplicaPlanner {
    private ReplicaPlanner() {}

    /** Returns the next plan. The nodes must include all that the last plan and the status name */
    public static GroupPlan plan(GroupPlan last, GroupStatus status, Collection<PlannedNode> nodes) {
        if (!status.isKnown()) {
            return last;
        }
        Map<Long, State> states = new TreeMap<>();
        nodes.forEach(node -> states.put(node.number(), node.state()));
        Set<Long> voters = new TreeSet<>(last.voters(0));
        if (voters.isEmpty() || !voters.stream().allMatch(node -> canVote(node, states.get(node), status))) {
            voters = new TreeSet<>(status.voters());
        }
        for (long node : having(State.UP, states.keySet(), states).toList()) {
            if (voters.add(node)) {
                Stream.concat(having(State.OVERDUE, voters, states), having(State.AWAY, voters, states))
                        .findFirst()
                        .ifPresent(voters::remove);
            }
        }
        List<Long> leaving = having(State.LEAVING, voters, states).toList();
        if (leaving.size() < voters.size()) {
            leaving.forEach(voters::remove);
        }
        if (voters.size() > 2 && voters.size() % 2 == 0) {
            having(State.OVERDUE, voters, states).findFirst().ifPresent(voters::remove);
        }
        return last.followedBy(List.of(List.copyOf(voters)));
    }

    /** Whether a planned node votes, or can still become a voter. A learner may be silent for a while. */
    private static boolean canVote(long node, @Nullable State state, GroupStatus status) {
        return status.voters().contains(node) || state == State.UP || state == State.AWAY && status.has(node);
    }

    private static Stream<Long> having(State state, Set<Long> nodes, Map<Long, State> states) {
        return nodes.stream().filter(node -> states.get(node) == state);
    }

    /** What is wrong with this number of voters, as a sentence; null if nothing is. */
    public static @Nullable String sizeWarning(int voters) {
        if (voters == 1 || voters == 2) {
            return (voters == 1 ? "A group of one node has no replica." : "A group of two nodes stops if either fails.")
                    + " A failover needs three nodes.";
        }
        return voters == 0 || voters % 2 == 1
                ? null
                : "A group of " + voters + " nodes survives no more failures than one of " + (voters - 1)
                        + ", and has no primary if it splits in half. Add or remove a node.";
    }
}
