package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.GroupStatus;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What this node does in each group about full disks, as sets of groups with a bit for each.
 *
 * <ul>
 *   <li>If a majority has room, the group goes on. A full follower takes no entries, so that its next checkpoint fits.
 *       A full leader refuses writes until it has handed over.
 *   <li>Otherwise the leader refuses writes. All followers take entries as far as they can, because elections and
 *       confirmed reads need them.
 * </ul>
 *
 * @param refusing the groups in which this node refuses writes if it leads
 * @param paused those in which it takes no entries if it follows
 */
record DiskLimits(long refusing, long paused) {
    static final DiskLimits NONE = new DiskLimits(0, 0);

    /**
     * @param disks the recent reports, with that of this node
     * @param groups asked only if a disk is full
     */
    static DiskLimits of(NodeId node, Map<NodeId, DiskReport> disks, Supplier<List<GroupStatus>> groups) {
        long self = PeerTable.number(node);
        Set<Long> full = new HashSet<>();
        Set<Long> withRoom = new HashSet<>();
        disks.forEach((each, report) -> (report.isFull() ? full : withRoom).add(PeerTable.number(each)));
        if (full.isEmpty()) {
            return NONE;
        }
        List<GroupStatus> statuses = groups.get();
        long refusing = 0;
        long paused = 0;
        for (int group = 0; group < statuses.size(); group++) {
            List<Long> voters = statuses.get(group).voters();
            boolean goesOn = 2 * voters.stream().filter(withRoom::contains).count() > voters.size();
            if (full.contains(self) || !goesOn && !Collections.disjoint(voters, full)) {
                refusing |= 1L << group;
            }
            if (full.contains(self) && goesOn) {
                paused |= 1L << group;
            }
        }
        return new DiskLimits(refusing, paused);
    }
}
