package dev.rondo.server.consensus.placement;

import java.util.List;

/**
 * A group as its leader reports it. The lists have the numbers of nodes.
 *
 * @param voters the leader first
 * @param inSync the voters that answer, and have almost all entries
 * @param bytes the memory that its keys take
 */
public record GroupStatus(List<Long> voters, List<Long> learners, List<Long> inSync, long bytes) {
    /** Stands for a group without a recent report. */
    public static final GroupStatus UNKNOWN = new GroupStatus(List.of(), List.of(), List.of(), 0);

    public boolean isKnown() {
        return !voters.isEmpty();
    }

    /** Whether a node is a voter or a learner. */
    public boolean has(long node) {
        return voters.contains(node) || learners.contains(node);
    }

    /** Whether the group has exactly these voters, and no other members. */
    public boolean matches(List<Long> planned) {
        return learners.isEmpty() && voters.size() == planned.size() && voters.containsAll(planned);
    }
}
