package dev.rondo.server.consensus;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.consensus.peer.Heartbeat;
import dev.rondo.server.consensus.peer.PeerTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which cluster a node without data belongs to, and who the first members of a new cluster are. For one thread,
 * except for {@link #missingSeeds}.
 */
final class Founding {
    /**
     * A cluster calls the address of a lost voter several times a second, and soon finds the node that is there now. So
     * an emptied node that gets such calls begins no cluster, even without {@code --join}.
     */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(1500);

    private final ClusterService service;
    private final PeerTable peerTable;
    private final PlanGossip plans;
    private final ClusterFile file;
    private final Seeds seeds;
    private final RaftFolder.@Nullable CheckpointSource firstKeys; // null unless the node was a single server
    private volatile List<String> missingSeeds;

    Founding(
            ClusterService service,
            PeerTable peerTable,
            PlanGossip plans,
            ClusterFile file,
            Seeds seeds,
            RaftFolder.@Nullable CheckpointSource firstKeys) {
        this.firstKeys = firstKeys;
        this.service = service;
        this.peerTable = peerTable;
        this.plans = plans;
        this.file = file;
        this.seeds = seeds;
        this.missingSeeds = seeds.addresses();
    }

    boolean bringsData() {
        return firstKeys != null;
    }

    List<String> missingSeeds() {
        return missingSeeds;
    }

    /**
     * Takes the id of the others' cluster. If nobody has one, the node with the data of a single server begins a new
     * cluster, or else the coordinator. Returns whether the file has an id now.
     */
    boolean enterCluster() throws IOException {
        List<NodeId> others = reachableOthers();
        List<@Nullable Heartbeat> heard = heartbeats(others);
        String theirs = heard.stream()
                .filter(heartbeat -> heartbeat != null && !heartbeat.cluster().isEmpty())
                .map(Heartbeat::cluster)
                .findFirst()
                .orElse(null);
        boolean othersBringData = others.stream().anyMatch(plans::bringsData);
        if (firstKeys != null && (theirs != null || othersBringData)) {
            throw new IOException(
                    "this node has the data of a single server, but "
                            + (theirs != null ? "its group exists already" : "so has another one")
                            + ", and data is never merged; give an empty folder to each node except the one with the right data");
        }
        if (theirs != null) {
            file.join(theirs);
        } else if (areAllSeedsHere(others)
                && !heard.contains(null)
                && service.transport().nanosWithoutCallForPredecessor() > QUIET_NS) {
            if (firstKeys != null) {
                new RaftFolder(file.folder())
                        .found(service.runtime(), service.self().id(), peerTable.groupCount(), firstKeys);
                file.load();
            } else if (!othersBringData && service.bus().isCoordinator()) {
                file.found(service.runtime().secureRandom());
            }
        }
        return file.cluster() != null;
    }

    /**
     * Returns the first members of the groups; empty while they are unknown. The node that has founded the cluster
     * chooses them, as soon as every reachable node has an identity.
     */
    List<MemberId> findFounders() throws IOException {
        List<NodeId> others = reachableOthers();
        List<@Nullable Heartbeat> heard = heartbeats(others);
        boolean areAllReady = heard.stream().allMatch(heartbeat -> heartbeat != null && heartbeat.member() != null);
        if (file.founders() != null && chosen().isEmpty() && areAllReady && areAllSeedsHere(others)) {
            file.choose(peerTable.present(PeerTable.FRESH_NS));
        }
        return heard.stream()
                .filter(heartbeat -> heartbeat != null && !heartbeat.founders().isEmpty())
                .map(Heartbeat::founders)
                .findFirst()
                .orElse(chosen());
    }

    /** The first members, if this node has chosen them. */
    List<MemberId> chosen() {
        List<MemberId> founders = file.founders();
        return founders == null ? List.of() : founders;
    }

    private List<NodeId> reachableOthers() {
        return service.reachable().stream()
                .map(Member::id)
                .filter(id -> !id.equals(service.self().id()))
                .toList();
    }

    private List<@Nullable Heartbeat> heartbeats(List<NodeId> nodes) {
        return nodes.stream()
                .map(id -> peerTable.heartbeatOf(id, PeerTable.FRESH_NS))
                .toList();
    }

    /** Whether neither this node nor one of the others misses a node that it was told to join. */
    private boolean areAllSeedsHere(List<NodeId> others) {
        if (!seeds.addresses().isEmpty()) {
            missingSeeds = seeds.missing(service.reachable().stream()
                    .filter(each -> others.contains(each.id())
                            || each.id().equals(service.self().id()))
                    .flatMap(each -> Stream.concat(
                            Stream.of(InetSocketAddress.createUnresolved(each.host(), each.busPort())),
                            Stream.ofNullable(service.bus().busAddress(each.id()))))
                    .toList());
        }
        return missingSeeds.isEmpty() && others.stream().noneMatch(plans::awaitsSeeds);
    }
}
