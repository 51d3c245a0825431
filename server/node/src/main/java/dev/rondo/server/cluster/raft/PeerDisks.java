package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.raft.group.GroupStatus;
import dev.rondo.server.cluster.raft.peer.PeerTable;
import dev.rondo.server.cluster.routing.DiskReport;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The disks of all nodes, and what this node does in each group about full ones. Thread-safe.
 *
 * <ul>
 *   <li>If a majority has room, the group goes on. A full follower takes no entries, so that its next checkpoint fits.
 *       A full leader refuses writes until it has handed over.
 *   <li>Otherwise the leader refuses writes. All followers take entries as far as they can, because elections and
 *       confirmed reads need them.
 * </ul>
 */
final class PeerDisks {
    /** Nodes report at least once a second. */
    private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(3);

    /**
     * Sets of groups, a bit for each.
     *
     * @param refusing those in which this node refuses writes if it leads
     * @param paused those in which it takes no entries if it follows
     */
    record Limits(long refusing, long paused) {
        static final Limits NONE = new Limits(0, 0);
    }

    private record Heard(DiskReport report, long atNs) {}

    private final long self;
    private final LongSupplier nanoTime;
    private final Map<NodeId, Heard> heard = new ConcurrentHashMap<>();

    PeerDisks(NodeId self, LongSupplier nanoTime) {
        this.self = PeerTable.number(self);
        this.nanoTime = nanoTime;
    }

    /** Takes the report of a node, which can be this one. Returns whether it differs from the last in being full. */
    boolean heard(NodeId from, DiskReport report) {
        Heard last = heard.put(from, new Heard(report, nanoTime.getAsLong()));
        return last == null || last.report.isFull() != report.isFull();
    }

    /** The recent reports. */
    Map<NodeId, DiskReport> reports() {
        heard.values().removeIf(each -> nanoTime.getAsLong() - each.atNs > MAX_AGE_NS);
        Map<NodeId, DiskReport> reports = new HashMap<>();
        heard.forEach((node, each) -> reports.put(node, each.report));
        return reports;
    }

    /** @param groups asked only if a disk is full */
    Limits limits(Supplier<List<GroupStatus>> groups) {
        Set<Long> full = new HashSet<>();
        Set<Long> withRoom = new HashSet<>();
        reports().forEach((node, report) -> (report.isFull() ? full : withRoom).add(PeerTable.number(node)));
        if (full.isEmpty()) {
            return Limits.NONE;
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
        return new Limits(refusing, paused);
    }
}
