package dev.rondo.server.consensus.placement;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A plan that depends only on the numbers of the nodes: {@link #VOTERS} voters for each group, spread evenly. It gives
 * the groups of a new cluster their first members, so all founders must get the same result.
 *
 * <p>Each group first gets the nodes that suit it best (rendezvous hashing). Then nodes with too many replicas
 * give some to nodes with too few.
 */
public final class HashedPlan {
    /** The number of voters of a group, if there are as many nodes. */
    public static final int VOTERS = 3;

    private static final int GROUPS = SlotGroups.GROUPS;
    private static final int NOBODY = -1;

    private final long[] nodes;
    /** The nodes of each group as indexes, the one that suits best first. */
    private final int[][] replicas = new int[GROUPS][];

    private HashedPlan(long[] nodes) {
        this.nodes = nodes;
        for (int group = 0; group < GROUPS; group++) {
            int of = group;
            replicas[group] = IntStream.range(0, nodes.length)
                    .boxed()
                    .sorted(Comparator.comparingLong(node -> rank(of, node)))
                    .limit(VOTERS)
                    .mapToInt(node -> node)
                    .toArray();
        }
        while (movesOneReplica()) {
            // until all nodes have about as many
        }
    }

    /** Makes the plan for these nodes, of which there must be one at least. It has no epoch. */
    public static GroupPlan of(Collection<Long> nodes) {
        HashedPlan plan = new HashedPlan(
                nodes.stream().mapToLong(node -> node).distinct().sorted().toArray());
        return new GroupPlan(
                0, IntStream.range(0, GROUPS).mapToObj(plan::voters).toList());
    }

    private List<Long> voters(int group) {
        return Arrays.stream(replicas[group]).mapToObj(node -> nodes[node]).toList();
    }

    /** How little a node suits a group: a mix of both numbers (the finalizer of SplitMix64). */
    private long rank(int group, int node) {
        long mixed = nodes[node] + 0x9E3779B97F4A7C15L * (group + 1);
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    /** Moves a replica from the fullest node to the emptiest one. Returns false if they have about as many. */
    private boolean movesOneReplica() {
        int[] counts = new int[nodes.length];
        Arrays.stream(replicas).flatMapToInt(Arrays::stream).forEach(node -> counts[node]++);
        int fullest = 0;
        int emptiest = 0;
        for (int node = 1; node < nodes.length; node++) {
            fullest = counts[node] > counts[fullest] ? node : fullest;
            emptiest = counts[node] < counts[emptiest] ? node : emptiest;
        }
        if (counts[fullest] - counts[emptiest] <= 1) {
            return false;
        }
        int best = NOBODY;
        for (int group = 0; group < GROUPS; group++) {
            if (has(group, fullest)
                    && !has(group, emptiest)
                    && (best == NOBODY || rank(group, emptiest) < rank(best, emptiest))) {
                best = group;
            }
        }
        int[] changed = replicas[best];
        for (int i = 0; i < changed.length; i++) {
            changed[i] = changed[i] == fullest ? emptiest : changed[i];
        }
        return true;
    }

    private boolean has(int group, int node) {
        return Arrays.stream(replicas[group]).anyMatch(each -> each == node);
    }
}
