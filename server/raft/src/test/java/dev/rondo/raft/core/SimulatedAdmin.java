package dev.rondo.raft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Changes the members of a simulated group, and decides when a disk may be lost for good. */
final class SimulatedAdmin {
    private static final int MAX_MEMBERS = 5;
    private static final int MIN_VOTERS = 2;
    /** With three voters, one may lose its disk: each committed entry is on another one. */
    private static final int MIN_VOTERS_TO_LOSE_ONE = 3;

    private final Map<MemberId, SimulatedMember> nodes;
    private final RandomGenerator random;

    /**
     * @param nodes all nodes that have a disk, also those that are down or not members
     */
    SimulatedAdmin(Map<MemberId, SimulatedMember> nodes, RandomGenerator random) {
        this.nodes = nodes;
        this.random = random;
    }

    /** Asks a leader for a change that makes sense. */
    void change(RaftGroup leader) {
        Members members = leader.members();
        List<MemberId> lost =
                members.all().stream().filter(id -> !nodes.containsKey(id)).toList();
        List<MemberId> idle = new ArrayList<>(nodes.keySet());
        idle.removeIf(members::contains);
        if (!members.learners().isEmpty() && random.nextBoolean()) {
            leader.promote(any(members.learners()));
        } else if (!lost.isEmpty() && random.nextBoolean()) {
            leader.remove(lost.get(0));
        } else if (!idle.isEmpty() && members.all().size() < MAX_MEMBERS && random.nextInt(3) > 0) {
            leader.addLearner(any(idle));
        } else if (lost.isEmpty() && members.voters().size() > MIN_VOTERS) {
            leader.remove(any(members.all()));
        }
    }

    /** Returns a voter whose disk can be lost now without losing entries, or null. */
    @Nullable MemberId expendable(RaftGroup leader) {
        Members members = leader.members();
        boolean isSafe = members.voters().size() >= MIN_VOTERS_TO_LOSE_ONE
                && nodes.values().stream().allMatch(SimulatedMember::isUp)
                && members.all().stream().allMatch(id -> nodes.containsKey(id) && hasCommitted(id, members));
        return isSafe ? any(members.voters()) : null;
    }

    private boolean hasCommitted(MemberId id, Members members) {
        RaftLog log = nodes.get(id).group().log();
        return log.members().equals(members) && log.membersIndex() <= log.commitIndex();
    }

    private MemberId any(List<MemberId> ids) {
        return ids.get(random.nextInt(ids.size()));
    }
}
