package dev.rondo.server.cluster.status;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.LinkStats;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.metrics.Metrics;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The metrics of a cluster node. They come from the same counters as INFO. */
public final class ClusterMetrics {
    private final ClusterService cluster;

    private final CommitStats commits;

    public ClusterMetrics(ClusterService cluster, CommitStats commits) {
        this.cluster = cluster;

        this.commits = commits;
    }

    /** Adds all metrics. Never blocks. */
    public void addTo(Metrics metrics) {
        membership(metrics);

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

    /** Adds a value for each other node. */
    static void others(ClusterService cluster, Metrics.Values values, ToLongFunction<Member> figure) {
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
        others(cluster, values, each -> figure.applyAsLong(links.getOrDefault(each.id(), LinkStats.NONE)));
    }
}
