package dev.rondo.server.cluster.status;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.cluster.shard.ReplicaLag;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.fullsync.SyncStats;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The sections of INFO about the slots and the replicas of a cluster node. Thread-safe. */
public final class ClusterInfo {
    private final ShardService shards;
    private final ClusterService cluster;
    private final Keyspace keyspace;
    private final BooleanSupplier isStopping;
    private final Supplier<String> commitMode;
    private final CommitStats commits;

    public ClusterInfo(
            ShardService shards, BooleanSupplier isStopping, Supplier<String> commitMode, CommitStats commits) {
        this.commitMode = commitMode;
        this.commits = commits;
        this.shards = shards;
        this.cluster = shards.cluster();
        this.keyspace = shards.keyspace();
        this.isStopping = isStopping;
    }

    /** Adds the sections, which replace those of a plain server. */
    public void addTo(InfoSections info) {
        info.add(InfoSection.of("Replication", this::replication))
                .add(InfoSection.of("Cluster", this::cluster))
                .replaceAtReplicaPort(InfoSection.of("Replication", this::replicationOfReplica));
    }

    private void replicationOfReplica(InfoText text) {
        Member primary = shards.clientRouting().ownPrimary();
        text.field("role", "slave")
                .field("master_host", primary.host())
                .field("master_port", primary.mainPort())
                .field("master_link_status", cluster.reachable().contains(primary) ? "up" : "down")
                .field("master_sync_in_progress", SlotCounts.of(keyspace).incomplete() > 0)
                .field("slave_read_only", true)
                .field("replica_announced", true)
                .field("connected_slaves", 0)
                .field("master_failover_state", "no-failover")
                .field("master_replid", primary.id().hex());
    }

    private void replication(InfoText text) {
        List<ReplicaLag> replicas = shards.followers();
        long offset = shards.replication().offset();
        SyncStats syncs = shards.replication().syncStats();
        long unconfirmed = cluster.reachable().stream()
                .mapToLong(each -> shards.replication().backlog(each.id()))
                .sum();
        text.field("role", "master").field("connected_slaves", replicas.size());
        for (int i = 0; i < replicas.size(); i++) {
            ReplicaLag replica = replicas.get(i);
            text.field(
                    "slave" + i,
                    "ip=" + replica.member().host() + ",port="
                            + replica.member().mainPort() + ",state=online,offset=" + (offset - replica.backlogBytes())
                            + ",lag=" + replica.lagSeconds());
        }
        text.field("master_failover_state", "no-failover")
                .field("master_replid", cluster.self().id().hex())
                .field("master_repl_offset", offset)
                .field("second_repl_offset", -1)
                .field("repl_backlog_active", 0)
                .field("repl_backlog_size", 0)
                .field("repl_backlog_first_byte_offset", 0)
                .field("repl_backlog_histlen", 0)
                .field("mem_clients_slaves", unconfirmed)
                .field("mem_total_replication_buffers", unconfirmed)
                .field("total_net_repl_output_bytes", offset)
                .field("sync_full", syncs.fullSlots.sum())
                .field("sync_partial_ok", syncs.partialSlots.sum() + syncs.continuedSlots.sum())
                .field("sync_full_slots", syncs.fullSlots.sum())
                .field("sync_partial_slots", syncs.partialSlots.sum())
                .field("sync_continued_slots", syncs.continuedSlots.sum())
                .field("sync_sent_bytes", syncs.sentBytes.sum())
                .field("sync_equal_bytes", syncs.equalBytes.sum())
                .field("sync_large_values", syncs.largeValues.sum())
                .field("sync_failed_slots", syncs.failedSlots.sum())
                .field("sync_refused", shards.replication().refusedSyncs().count())
                .field("commit_mode", commitMode.get())
                .field("commit_held_batches", commits.held.sum())
                .field("commit_refused_requests", commits.refused.sum())
                .field("commit_unconfirmed_requests", commits.unconfirmed.sum());
    }

    private void cluster(InfoText text) {
        SlotCounts slots = SlotCounts.of(keyspace);
        SlotAuthority.SyncProgress progress = cluster.authority().syncProgress();
        Replication replication = shards.replication();
        text.field("cluster_enabled", true)
                .field("cluster_version", cluster.version().number())
                .field("cluster_stopping", isStopping.getAsBoolean())
                .field("cluster_withdrawals", cluster.withdrawals())
                .field("cluster_slots_primary", slots.primary())
                .field("cluster_slots_replica", slots.replica())
                .field("cluster_slots_former", shards.formerSlots().count())
                .field("cluster_slots_incomplete", progress.incompleteSlots())
                .field("cluster_slots_moving", progress.movingSlots())
                .field("cluster_slots_synced", replication.slotsSynced())
                .field("cluster_bytes_synced", progress.copiedBytes())
                .field("cluster_slots_handed_over", replication.slotsHandedOver())
                .field("cluster_slots_taken_outdated", shards.slotsTakenOutdated())
                .field("cluster_effects_applied", replication.effectsApplied())
                .field("cluster_sequence_gaps", replication.gaps())
                .field("cluster_failed_effects", replication.failedEffects())
                .field("cluster_streams_broken", replication.brokenStreams())
                .field("cluster_stream_gaps", replication.streamGaps())
                .field(
                        "cluster_data_connections_broken",
                        cluster.transport().stats().brokenConnections())
                .field(
                        "cluster_data_messages_dropped",
                        cluster.transport().stats().droppedMessages())
                .field("cluster_bus_refused_calls", cluster.refusedBusCalls())
                .field("cluster_deletions_bytes", shards.tombstoneBudget().bytes())
                .field("cluster_deletions_dropped", shards.tombstoneBudget().dropped());
    }
}
