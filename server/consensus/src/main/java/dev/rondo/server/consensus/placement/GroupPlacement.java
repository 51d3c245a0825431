package dev.rondo.server.consensus.placement;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Leads a group from its present members to its {@link GroupPlan}, one change at a time. Pure. The group keeps its
 * quorum whatever the plan says: a voter leaves only after all planned ones are there, and if a majority of the rest is
 * in sync.
 *
 * @param heard the present identities of the nodes that the leader hears
 * @param admitting those that have room for the group
 * @param ready those that may take over the leadership now
 */
public record GroupPlacement(
        int group, GroupPlan plan, List<MemberId> heard, List<MemberId> admitting, List<MemberId> ready) {
    /** What a leader can do with a member. */
    public enum Action {
        ADD,
        PROMOTE,
        REMOVE,
        HAND_OVER
    }

    /** A step towards the plan. */
    public record Change(Action action, MemberId member) {}

    /**
     * The next step; empty if the group is as planned, or must wait.
     *
     * @param caughtUp the members that answer, and have almost all entries
     */
    public Optional<Change> next(MemberId leader, Members members, List<MemberId> caughtUp) {
        if (plan.voters(group).isEmpty()) {
            return Optional.empty();
        }
        return first(Action.REMOVE, members.learners().stream().filter(each -> !isWanted(each)))
                .or(() -> first(Action.PROMOTE, members.learners().stream().filter(caughtUp::contains)))
                .or(() -> first(
                        Action.ADD,
                        admitting.stream()
                                .filter(each -> isWanted(each) && !members.all().contains(each))))
                .or(() -> first(
                        Action.REMOVE, removable(members.voters(), caughtUp).filter(each -> !each.equals(leader))))
                .or(() -> first(
                        Action.HAND_OVER, successors(leader, members.voters()).filter(caughtUp::contains)));
    }

    private static Optional<Change> first(Action action, Stream<MemberId> members) {
        return members.findFirst().map(member -> new Change(action, member));
    }

    /** A node that has emptied its log has a new identity, which replaces the old one. */
    private boolean isWanted(MemberId member) {
        return plan.voters(group).contains(member.node())
                && heard.stream().noneMatch(each -> each.node() == member.node() && !each.equals(member));
    }

    /** The voters that can go now, the lagging ones first. */
    private Stream<MemberId> removable(List<MemberId> voters, List<MemberId> caughtUp) {
        int planned = plan.voters(group).size();
        boolean areAllThere = voters.stream()
                        .filter(this::isWanted)
                        .map(MemberId::node)
                        .distinct()
                        .count()
                == planned;
        if (!areAllThere) {
            return Stream.empty();
        }
        long inSync = voters.stream().filter(caughtUp::contains).count();
        return voters.stream()
                .filter(each -> !isWanted(each))
                .filter(each -> 2 * (inSync - (caughtUp.contains(each) ? 1 : 0)) > voters.size() - 1)
                .sorted(Comparator.comparing(caughtUp::contains));
    }

    /** The planned leader. A leader that has to leave the group takes any planned voter instead. */
    private Stream<MemberId> successors(MemberId leader, List<MemberId> voters) {
        List<Long> planned = plan.voters(group);
        return planned.stream()
                .limit(isWanted(leader) ? 1 : planned.size())
                .flatMap(node -> ready.stream().filter(each -> each.node() == node))
                .filter(each -> voters.contains(each) && !each.equals(leader));
    }
}
