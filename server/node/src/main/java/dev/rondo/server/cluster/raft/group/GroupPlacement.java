package dev.rondo.server.cluster.raft.group;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leads each group from its present members and leader to those that the {@link GroupPlan} wants. Pure functions: all
 * leaders with the same plan decide the same.
 */
public final class GroupPlacement {
    /** The number of replicas, if there are as many nodes. */
    public static final int REPLICAS = 3;

    /** A change of one member. */
    public sealed interface Change {
        record Add(MemberId member) implements Change {}

        record Promote(MemberId learner) implements Change {}

        record Remove(MemberId member) implements Change {}
    }

    private GroupPlacement() {}

    /** The nodes that should have replicas of a group, as far as they are present. */
    public static List<MemberId> wanted(int group, GroupPlan plan, Collection<MemberId> present) {
        List<Long> replicas = plan.replicas(group);
        return present.stream()
                .filter(member -> replicas.contains(member.node()))
                .sorted(Comparator.comparingLong(MemberId::node))
                .toList();
    }

    /**
     * The next step towards the wanted members; null if there is none. A member leaves only after all wanted ones are
     * there, so that the number of replicas never falls below what it was.
     *
     * @param present the nodes that this one knows as members, or could add
     */
    public static @Nullable Change next(int group, GroupPlan plan, Members members, Collection<MemberId> present) {
        List<MemberId> wanted = wanted(group, plan, present);
        for (MemberId each : wanted) {
            if (members.learners().contains(each)) {
                return new Change.Promote(each);
            }
            if (!members.voters().contains(each)) {
                return new Change.Add(each);
            }
        }
        if (wanted.size() < Math.min(REPLICAS, members.voters().size())) {
            return null; // the others may return
        }
        return members.all().stream()
                .filter(each -> !wanted.contains(each))
                .findFirst()
                .map(Change.Remove::new)
                .orElse(null);
    }

    /**
     * The voter that should lead the group, so that all nodes lead about as many. It is a wanted member if there is one
     * among the voters. So a leader that has to leave the group always finds a successor.
     *
     * @param present as for {@link #next}
     */
    public static MemberId leader(int group, GroupPlan plan, Members members, Collection<MemberId> present) {
        List<MemberId> wanted = wanted(group, plan, present);
        boolean isAnyWanted = members.voters().stream().anyMatch(wanted::contains);
        List<MemberId> candidates = members.voters().stream()
                .filter(voter -> !isAnyWanted || wanted.contains(voter))
                .sorted(Comparator.comparingLong(MemberId::node))
                .toList();
        long planned = plan.leader(group);
        return candidates.stream()
                .filter(each -> each.node() == planned)
                .findFirst()
                .orElseGet(() -> candidates.get(group % candidates.size()));
    }
}
