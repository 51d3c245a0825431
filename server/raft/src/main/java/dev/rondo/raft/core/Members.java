package dev.rondo.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The members of a group. Voters elect leaders and commit entries. Learners only receive entries.
 *
 * <p>Each change adds or removes one member, or makes a learner a voter. So any majority before the change shares a
 * voter with any majority after it (thesis 4.1).
 */
public record Members(List<MemberId> voters, List<MemberId> learners) implements Entry.Content {

    /** What a node knows that has not been added to a group yet. */
    static final Members NONE = new Members(List.of(), List.of());

    public Members {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }

    boolean isVoter(MemberId member) {
        return voters.contains(member);
    }

    boolean contains(MemberId member) {
        return voters.contains(member) || learners.contains(member);
    }

    /** The number of voters that is more than half of them. */
    int majority() {
        return voters.size() / 2 + 1;
    }

    public List<MemberId> all() {
        return plus(voters, learners);
    }

    Members withLearner(MemberId member) {
        return contains(member) ? this : new Members(voters, plus(learners, List.of(member)));
    }

    Members withVoter(MemberId learner) {
        return learners.contains(learner)
                ? new Members(plus(voters, List.of(learner)), minus(learners, learner))
                : this;
    }

    /** Returns the same members if this is the last voter. */
    Members without(MemberId member) {
        boolean isLastVoter = voters.size() == 1 && isVoter(member);
        return isLastVoter || !contains(member) ? this : new Members(minus(voters, member), minus(learners, member));
    }

    private static List<MemberId> plus(List<MemberId> some, List<MemberId> more) {
        List<MemberId> sum = new ArrayList<>(some);
        sum.addAll(more);
        return sum;
    }

    private static List<MemberId> minus(List<MemberId> some, MemberId one) {
        return some.stream().filter(each -> !each.equals(one)).toList();
    }
}
