package dev.rondo.membership.bus;

import dev.rondo.membership.RestoredCopies;
import dev.rondo.membership.SlotReport;
import dev.rondo.membership.SlotTable;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Protects the data on a node's disk from a cluster that was founded without it. A slot that is served replaces every
 * copy from a disk. So a node with an empty folder that starts first could erase the data of all others. Stateless.
 */
final class ClusterIds {
    /** Why a node with {@linkplain #isForeign foreign} data is refused. */
    static final String REFUSAL = "the data on this node's disk belongs to another cluster than the one that runs, and"
            + " would be lost; if a node with an empty folder has begun that cluster by mistake, stop that node, empty its"
            + " folder and start it last; if this node's data is not needed, empty this node's folder";

    private ClusterIds() {}

    /** Whether a node has copies from its disk, while a member belongs to another cluster. */
    static boolean isForeign(SlotReport node, List<SlotReport> members, SlotTable newest) {
        return node.clusterId() != 0
                && node.holdings().restored() != RestoredCopies.NONE
                && present(members, newest).stream().anyMatch(id -> id != node.clusterId());
    }

    /** The id for the next table. Clusters that merge go on with one of their ids. */
    static long next(List<SlotReport> members, SlotTable newest, RandomGenerator random) {
        return present(members, newest).stream().min(Long::compare).orElseGet(() -> random.nextLong() | 1);
    }

    /** The ids of the members that follow a table. If all members have just started, that of the newest table. */
    private static List<Long> present(List<SlotReport> members, SlotTable newest) {
        List<Long> running = members.stream()
                .filter(member -> member.epoch() > 0 && member.clusterId() != 0)
                .map(SlotReport::clusterId)
                .toList();
        return running.isEmpty() && newest.clusterId() != 0 ? List.of(newest.clusterId()) : running;
    }
}
