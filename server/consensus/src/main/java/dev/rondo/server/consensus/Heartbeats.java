package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.consensus.peer.Heartbeat;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.proto.RaftProtos.DiskStatus;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the one message with which Raft nodes tell each other that they live, and how they are. All that arrives
 * goes into the {@link PeerTable}. One thread calls {@link #send}, any thread the other methods.
 */
final class Heartbeats {
    private static final Heartbeat NOTHING = new Heartbeat("", null, List.of(), 0, List.of());

    private final RaftParts parts;
    private final PeerTable peers;
    private final RaftForm form;
    private final PlanGossip plans;
    private final Founding founding;
    private volatile boolean isStarting = true;
    private volatile boolean isRetiring;

    Heartbeats(RaftParts parts, RaftForm form, PlanGossip plans, Founding founding) {
        this.parts = parts;
        this.peers = parts.peers;
        this.form = form;
        this.plans = plans;
        this.founding = founding;
    }

    void markStarted() {
        isStarting = false;
    }

    /** Tells the others whether this node leaves for good. */
    void markRetiring(boolean yes) {
        isRetiring = yes;
    }

    /**
     * Sends to all members, and to nodes that have recently sent a Raft message. After a split, Raft messages resume
     * seconds before the bus merges its views.
     *
     * @param host null if this node belongs to no cluster yet
     */
    void send(@Nullable GroupHost host) {
        NodeId self = parts.service.self().id();
        Heartbeat ofGroups = host == null
                ? NOTHING
                : host.heartbeat(founding.chosen(), peers.heardOf(PeerTable.SILENT_NS), peers.seen(plans.rememberNs()));
        Heartbeat own = ofGroups.with(details(host));
        peers.heard(self, own);
        parts.clock.tick();
        byte[] message = own.toMessage(parts.clock.reading()).toByteArray();
        Set<NodeId> receivers = new HashSet<>(peers.recentRaftSenders(PeerTable.SILENT_NS));
        parts.members.present().forEach(member -> receivers.add(member.id()));
        receivers.remove(self);
        receivers.forEach(node -> parts.messenger.send(node, PeerSender.Kind.HEARTBEAT, message));
    }

    private NodeDetails details(@Nullable GroupHost host) {
        NodeDetails.Builder details = NodeDetails.newBuilder()
                .setStarting(isStarting)
                .setRetiring(isRetiring)
                .setLoading(form.data().isLoading())
                .setPlacement(plans.status()
                        .setBringsData(host == null && founding.bringsData())
                        .setAwaitsSeeds(host == null && !founding.missingSeeds().isEmpty()));
        if (host != null) {
            details.setDisk(toMessage(host.diskReport(parts.databases.memory())));
        }
        form.addTo(details);
        return details.build();
    }

    private static DiskStatus toMessage(DiskReport disk) {
        return DiskStatus.newBuilder()
                .setLogBytes(disk.logBytes())
                .setCheckpointBytes(disk.checkpointBytes())
                .setFreeBytes(disk.freeBytes())
                .setTotalBytes(disk.totalBytes())
                .setNeededBytes(disk.neededBytes())
                .setFull(disk.isFull())
                .build();
    }

    static DiskReport fromMessage(DiskStatus disk) {
        return new DiskReport(
                disk.getLogBytes(),
                disk.getCheckpointBytes(),
                disk.getFreeBytes(),
                disk.getTotalBytes(),
                disk.getNeededBytes(),
                disk.getFull());
    }

    void received(NodeId from, NodeStatus status) throws IOException {
        Heartbeat heartbeat = Heartbeat.of(status);
        parts.clock.heard(from, status.getClock()); // only now, because a malformed message must not set the time
        plans.heard(status.getDetails().getPlacement());
        peers.heard(from, heartbeat);
    }
}
