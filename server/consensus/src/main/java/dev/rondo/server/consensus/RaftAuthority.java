package dev.rondo.server.consensus;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.cluster.routing.ReplicaSet;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.keyspace.KeyCounts;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The {@link SlotAuthority} of Raft groups: the leader of a group owns its slots. */
final class RaftAuthority implements SlotAuthority {
    private static final long SILENT_NS = PeerTable.SILENT_NS;

    /** The disk of a node that was silent for longer does not count. */
    private static final long DISK_AGE_NS = TimeUnit.SECONDS.toNanos(3);

    private final RaftParts parts;
    private final PeerTable peers;
    private final GroupStartup startup;
    private final PlanGossip plans;
    private final GroupHealth health;

    RaftAuthority(RaftParts parts, GroupStartup startup, PlanGossip plans, GroupHealth health) {
        this.parts = parts;
        this.peers = parts.peers;
        this.startup = startup;
        this.plans = plans;
        this.health = health;
    }

    /** Only the members count. In this mode, the coordinator's tables have no slots. */
    @Override
    public void tableChanged(SlotTable previous, SlotTable next, Runnable beforeServing) {
        parts.members.agreedOn(next.members());
        beforeServing.run();
    }

    /** Of two clusters that meet, the one that serves slots goes on. */
    @Override
    public SlotInventory slotInventory() {
        BitSet served = new BitSet();
        for (int group = 0; group < peers.groupCount(); group++) {
            served.set(
                    group * peers.slotsPerGroup(), (group + 1) * peers.slotsPerGroup(), parts.served.of(group) != null);
        }
        return SlotInventory.of(served, new BitSet(), slot -> 0);
    }

    @Override
    public List<Member> reachable(List<Member> inView) {
        return parts.members.present().stream()
                .filter(member -> inView.contains(member) || peers.isThere(member.id(), SILENT_NS))
                .toList();
    }

    @Override
    public boolean wasHeardAfter(NodeId node, long atNs) {
        return peers.wasHeardAfter(node, atNs);
    }

    @Override
    public List<ReplicaSet> replicaSets() {
        return health.replicaSets(parts.service.self().id());
    }

    @Override
    public int replicaCount() {
        GroupHost running = startup.host();
        return running == null ? 0 : running.replicasOfWrites();
    }

    @Override
    public boolean commitsByQuorum() {
        return true;
    }

    @Override
    public SyncProgress syncProgress() {
        int loading = parts.databases.get(0).keyCounts().slots(KeyCounts.Holding.INCOMPLETE_REPLICA);
        List<GroupStatus> statuses = peers.statuses(SILENT_NS);
        return new SyncProgress(
                Math.max(loading, health.incompleteGroups(statuses) * peers.slotsPerGroup()),
                (long) health.movingGroups(statuses) * peers.slotsPerGroup(),
                parts.transfers.sentBytes());
    }

    @Override
    public List<String> absentVoters() {
        return health.absentVoters().stream().map(HexFormat.of()::toHexDigits).toList();
    }

    @Override
    public List<Member> absentMembers() {
        List<Long> absent = health.absentVoters();
        return parts.members.all().stream()
                .filter(member -> absent.contains(PeerTable.number(member.id())))
                .toList();
    }

    @Override
    public void removeVoter(String voter) {
        plans.remove(HexFormat.fromHexDigitsToLong(voter));
    }

    @Override
    public boolean yieldTo(Set<NodeId> successors) {
        GroupHost running = startup.host();
        if (running != null) {
            running.markStuck(!successors.isEmpty());
        }
        long yielded = successors.isEmpty() ? 0 : peers.groupsWithMajorityOf(successors);
        parts.messenger.yieldGroups(yielded);
        return yielded != 0;
    }

    @Override
    public Map<NodeId, DiskReport> disks() {
        Map<NodeId, DiskReport> disks = new HashMap<>();
        peers.details(DISK_AGE_NS).forEach((node, details) -> {
            if (details.hasDisk()) {
                disks.put(node, Heartbeats.fromMessage(details.getDisk()));
            }
        });
        return disks;
    }
}
