package dev.rondo.server.consensus;

import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.Cluster;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.consensus.peer.PeerTable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes this node out of its groups for good. Other nodes take its places, or the groups shrink. Thread-safe. */
final class Retirement {
    private static final Logger log = LoggerFactory.getLogger(Retirement.class);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** If no group moves for this time, nobody can take the places of this node. */
    private static final long STANDSTILL_NS = TimeUnit.SECONDS.toNanos(20);

    private final RaftParts parts;
    private final Heartbeats heartbeats;
    private final GroupHealth health;
    private final BooleanSupplier isClosed;

    Retirement(RaftParts parts, Heartbeats heartbeats, GroupHealth health, BooleanSupplier isClosed) {
        this.parts = parts;
        this.heartbeats = heartbeats;
        this.health = health;
        this.isClosed = isClosed;
    }

    /** See {@link Replicator#retire}. */
    boolean run(long timeoutMs) {
        NodeRuntime runtime = parts.runtime;
        Cluster bus = parts.service.bus();
        NodeId self = parts.service.self().id();
        heartbeats.markRetiring(true);
        bus.setState(MemberState.LEAVING); // otherwise the node would count as away afterwards
        long startNs = runtime.nanoTime();
        long movedNs = startNs;
        while (health.needs(PeerTable.number(self)) || bus.table().state(self) == MemberState.UP) {
            long nowNs = runtime.nanoTime();
            movedNs = health.movingGroups(parts.peers.statuses(PeerTable.SILENT_NS)) > 0 ? nowNs : movedNs;
            if (nowNs - movedNs > STANDSTILL_NS) {
                log.warn("The handover is incomplete, because Raft groups lack a quorum or room on other nodes");
                return false;
            }
            if (nowNs - startNs > TimeUnit.MILLISECONDS.toNanos(timeoutMs) || isClosed.getAsBoolean()) {
                return false;
            }
            runtime.pause(POLL_NS);
        }
        return true;
    }

    /** Undoes {@link #run}. The groups count on this node again after a few seconds. */
    void cancel() {
        heartbeats.markRetiring(false);
        parts.service.bus().stay();
    }
}
