package dev.rondo.server.cluster.status;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.group.LinkStats;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.replication.Replication;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The metrics of a cluster node. They come from the same counters as INFO. */
public final class ClusterMetrics {
    private final ClusterService cluster;
    private final @Nullable Keyspace keyspace; // null in a replicated server, which has no slots and streams
    private final CommitStats commits;

    public ClusterMetrics(ClusterService cluster, @Nullable Keyspace keyspace, CommitStats commits) {
        this.cluster = cluster;
        this.keyspace = keyspace;
        this.commits = commits;
    }

    /** Adds all metrics. Never blocks. */
    public void addTo(Metrics metrics) {
        membership(metrics);
        if (keyspace != null) {
            slots(metrics, SlotCounts.of(keyspace));
            replication(metrics);
        }
        commits(metrics);
        bus(metrics);
    }

    private void membership(Metrics metrics) {
        SlotTable table = cluster.table();
        if (table.epoch() == 0) {
            return; // the node has not joined yet; what it sees would cause an alarm
        }
        List<Member> reachable = cluster.reachable();
        metrics.gauge(
                        "rondo_cluster_nodes",
                        "Nodes of the cluster",
                        table.members().size())
                .gauge("rondo_cluster_nodes_reachable", "Nodes that this node can reach, with itself", reachable.size())
                .gauge(
                        "rondo_cluster_nodes_away",
                        "Nodes that are down and not replaced yet",
                        cluster.bus().table().away().size())
                .gauge("rondo_cluster_epoch", "Number of the slot table; it grows with each change", table.epoch())
                .gauge(
                        "rondo_cluster_slots_unserved",
                        "Slots of the cluster that no reachable node serves",
                        SlotCoverage.of(table, reachable).unserved());
    }

    private void slots(Metrics metrics, SlotCounts slots) {
        SlotAuthority.SyncProgress progress = cluster.authority().syncProgress();
        Replication replication = cluster.replication();
        metrics.gauges("rondo_slots", "Slots of this node by its role", values -> {
                    values.add(slots.primary(), "role", "primary");
                    values.add(slots.replica(), "role", "replica");
                    values.add(slots.incomplete(), "role", "incomplete_replica");
                })
                .gauge(
                        "rondo_slots_moving",
                        "Slots that this node syncs or hands over at the moment",
                        replication.slotsMoving())
                .counter("rondo_slots_synced", "Slots synced to other nodes", replication.slotsSynced())
                .counter("rondo_slots_synced_bytes", "Bytes of these syncs", progress.copiedBytes())
                .counter("rondo_slots_handed_over", "Slots handed over to other nodes", replication.slotsHandedOver())
                .counter(
                        "rondo_slots_taken_outdated",
                        "Slots that this node took over from a replica that was not in sync",
                        cluster.slotsTakenOutdated());
    }

    private void replication(Metrics metrics) {
        Replication replication = cluster.replication();
        metrics.gauges(
                        "rondo_replication_lag_seconds",
                        "Age of the oldest change that a replica has not applied",
                        values -> others(values, each -> replication.lagSeconds(each.id())))
                .gauges(
                        "rondo_replication_backlog_bytes",
                        "Changes that another node has not confirmed",
                        values -> others(values, each -> replication.backlog(each.id())))
                .counter("rondo_replication_sent_bytes", "Changes for other nodes", replication.offset())
                .counter(
                        "rondo_replication_streams_broken",
                        "Times that the stream of changes to another node broke",
                        replication.brokenStreams());
    }

    private void commits(Metrics metrics) {
        metrics.gauge("rondo_commit_held_batches", "Replies that wait for other nodes", commits.held.sum())
                .counter(
                        "rondo_commit_refused_requests",
                        "Writes answered with an error because too few nodes have confirmed them",
                        commits.refused.sum())
                .counter(
                        "rondo_commit_unconfirmed_requests",
                        "Writes answered without a confirmation, as commit-without-replicas allows",
                        commits.unconfirmed.sum());
    }

    private void others(Metrics.Values values, ToLongFunction<Member> figure) {
        for (Member each : cluster.reachable()) {
            if (!each.id().equals(cluster.self().id())) {
                values.add(figure.applyAsLong(each), "node", each.address());
            }
        }
    }

    private void bus(Metrics metrics) {
        metrics.counters(
                        "rondo_bus_sent_messages",
                        "Messages to another node",
                        values -> links(values, LinkStats::sentMessages))
                .counters(
                        "rondo_bus_sent_bytes", "Bytes to another node", values -> links(values, LinkStats::sentBytes))
                .counters(
                        "rondo_bus_received_messages",
                        "Messages from another node",
                        values -> links(values, LinkStats::receivedMessages))
                .counters(
                        "rondo_bus_received_bytes",
                        "Bytes from another node",
                        values -> links(values, LinkStats::receivedBytes))
                .counter(
                        "rondo_bus_refused_calls",
                        "Calls of nodes with another cluster secret or name",
                        cluster.refusedBusCalls());
    }

    private void links(Metrics.Values values, ToLongFunction<LinkStats> figure) {
        Map<NodeId, LinkStats> links = cluster.links();
        others(values, each -> figure.applyAsLong(links.getOrDefault(each.id(), LinkStats.NONE)));
    }
}
