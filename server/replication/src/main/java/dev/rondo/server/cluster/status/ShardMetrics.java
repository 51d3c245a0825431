package dev.rondo.server.cluster.status;

import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.replication.Replication;

/** The metrics of the slots and streams of a sharded node. They come from the same counters as INFO. */
public final class ShardMetrics {
    private final ShardService shards;
    private final ClusterService cluster;

    public ShardMetrics(ShardService shards) {
        this.shards = shards;
        this.cluster = shards.cluster();
    }

    /** Adds all metrics. Never blocks. */
    public void addTo(Metrics metrics) {
        slots(metrics, SlotCounts.of(shards.keyspace()));
        replication(metrics);
    }

    private void slots(Metrics metrics, SlotCounts slots) {
        SlotAuthority.SyncProgress progress = cluster.authority().syncProgress();
        Replication replication = shards.replication();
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
                        shards.slotsTakenOutdated());
    }

    private void replication(Metrics metrics) {
        Replication replication = shards.replication();
        metrics.gauges(
                        "rondo_replication_lag_seconds",
                        "Age of the oldest change that a replica has not applied",
                        values -> ClusterMetrics.others(cluster, values, each -> replication.lagSeconds(each.id())))
                .gauges(
                        "rondo_replication_backlog_bytes",
                        "Changes that another node has not confirmed",
                        values -> ClusterMetrics.others(cluster, values, each -> replication.backlog(each.id())))
                .counter("rondo_replication_sent_bytes", "Changes for other nodes", replication.offset())
                .counter(
                        "rondo_replication_streams_broken",
                        "Times that the stream of changes to another node broke",
                        replication.brokenStreams());
    }
}
