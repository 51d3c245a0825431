package dev.rondo.server.consensus.placement;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Where the groups belong. Immutable.
 *
 * @param epoch orders the plans of the {@link GroupPlanner}; 0 for other plans
 * @param groups the numbers of the nodes that should vote in each group, the leader first. Empty if a group has no plan
 */
public record GroupPlan(long epoch, List<List<Long>> groups) {
    /** Leaves all groups as they are. */
    public static final GroupPlan NONE = new GroupPlan(0, Collections.nCopies(SlotGroups.GROUPS, List.of()));

    /** The low bits of an epoch are a hash of the plan, because both sides of a split can plan at the same time. */
    private static final long HASH_MASK = (1 << 24) - 1;

    public GroupPlan {
        groups = groups.stream().map(List::copyOf).toList();
        if (groups.size() != SlotGroups.GROUPS && groups.size() != 1) {
            throw new IllegalArgumentException("a plan for " + groups.size() + " groups");
        }
    }

    /** The planned voters of a group, the leader first. */
    public List<Long> voters(int group) {
        return groups.get(group);
    }

    /** The same voters, with a node as the leader wherever it is one of them. */
    public GroupPlan ledBy(long node) {
        Comparator<Long> leaderFirst = Comparator.comparing(each -> each != node);
        return new GroupPlan(
                epoch,
                groups.stream()
                        .map(voters -> voters.stream().sorted(leaderFirst).toList())
                        .toList());
    }

    /** The plan that replaces this one; this plan if nothing changes. */
    GroupPlan followedBy(List<List<Long>> next) {
        return next.equals(groups)
                ? this
                : new GroupPlan((epoch | HASH_MASK) + 1 + (next.hashCode() & HASH_MASK), next);
    }
}
