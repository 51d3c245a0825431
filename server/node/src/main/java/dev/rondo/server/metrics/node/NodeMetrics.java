package dev.rondo.server.metrics.node;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.Denial;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandStats.Shard;
import dev.rondo.server.command.LatencyHistogram;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.AllocatorStats;
import dev.rondo.server.dispatch.ClientStats;
import dev.rondo.server.dispatch.MemoryStats;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.persistence.aof.Aof;
import dev.rondo.server.persistence.snapshot.Snapshots;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;

/** The metrics of the node as a whole. They come from the same counters as INFO. */
public final class NodeMetrics {
    private static final double NS_PER_S = 1e9;
    private static final double MS_PER_S = 1000;

    private final NodeRuntime runtime;
    private final Node node;
    private final Storage storage;
    private final Config config;
    private final Supplier<String> commitMode;
    private final Watchdog watchdog;

    public NodeMetrics(Node node, Storage storage, Config config, Supplier<String> commitMode, Watchdog watchdog) {
        this.runtime = node.runtime();
        this.node = node;
        this.storage = storage;
        this.config = config;
        this.commitMode = commitMode;
        this.watchdog = watchdog;
    }

    /** Adds all metrics. Never blocks. */
    public void addTo(Metrics metrics) {
        metrics.info(
                "rondo",
                "The version of the node",
                "version",
                Version.rondo(),
                "redis_version",
                Version.REDIS,
                "commit_mode",
                commitMode.get());
        commands(metrics);
        clients(metrics);
        memory(metrics);
        keys(metrics);
        persistence(metrics);
        threads(metrics);
        ProcessMetrics.addTo(runtime, metrics);
    }

    private void commands(Metrics metrics) {
        CommandStats stats = node.commandStats();
        metrics.counters("rondo_commands", "Commands that were run", values -> perCommand(values, Shard::calls))
                .counters(
                        "rondo_commands_failed",
                        "Commands that were run and answered with an error",
                        values -> perCommand(values, Shard::failed))
                .counters(
                        "rondo_commands_rejected",
                        "Commands that were refused before they were run",
                        values -> perCommand(values, Shard::rejected))
                .histograms("rondo_command_duration_seconds", "Time that commands took, without the network", times -> {
                    for (CommandSpec spec : node.commands().all()) {
                        LatencyHistogram durations = stats.latency(spec.id());
                        if (durations != null) {
                            long totalNs = stats.sum(shard -> shard.nanoseconds(spec.id()));
                            times.add(durations, totalNs, "command", spec.fullName());
                        }
                    }
                })
                .counters(
                        "rondo_errors",
                        "Errors that clients got, by their first word",
                        values -> node.errorStats().counts().forEach((code, count) -> values.add(count, "code", code)));
    }

    /** Adds a counter of each command that was used. */
    private void perCommand(Metrics.Values values, ToLongBiFunction<Shard, Integer> counter) {
        CommandStats stats = node.commandStats();
        for (CommandSpec spec : node.commands().all()) {
            int id = spec.id();
            if (stats.sum(shard -> shard.calls(id) + shard.rejected(id)) > 0) {
                values.add(stats.sum(shard -> counter.applyAsLong(shard, id)), "command", spec.fullName());
            }
        }
    }

    private void clients(Metrics metrics) {
        ClientStats clients = ClientStats.of(node);
        NetworkStats network = node.network();
        metrics.gauge("rondo_clients_connected", "Clients that are connected", clients.connected())
                .gauge("rondo_clients_blocked", "Clients that wait, for instance with BLPOP", clients.blocked())
                .gauge("rondo_clients_max", "Limit of connected clients", config.get(Config.MAX_CLIENTS))
                .counter("rondo_connections", "Connections of clients", network.connectionsReceived.sum())
                .counter(
                        "rondo_connections_rejected",
                        "Connections that were refused, for instance because of maxclients",
                        network.connectionsRejected.sum())
                .counters("rondo_clients_disconnected", "Clients that were disconnected, by the limit", values -> {
                    values.add(network.outputLimitDisconnections.sum(), "limit", "output");
                    values.add(network.queryLimitDisconnections.sum(), "limit", "query");
                    values.add(network.clientsEvicted.sum(), "limit", "memory");
                })
                .counter("rondo_client_received_bytes", "Bytes from clients", network.bytesReceived.sum())
                .counter("rondo_client_sent_bytes", "Bytes to clients", network.bytesSent.sum())
                .counters("rondo_access_denied", "Refusals of users, by the reason", values -> {
                    for (Denial.Reason reason : Denial.Reason.values()) {
                        values.add(
                                node.access().log().count(reason),
                                "reason",
                                reason.name().toLowerCase(Locale.ROOT));
                    }
                });
    }

    private void memory(Metrics metrics) {
        NodeMemory use = node.databases().memory();
        MemoryStats memory = MemoryStats.of(node);
        AllocatorStats allocator = AllocatorStats.of(memory, use);
        metrics.gauge("rondo_memory_used_bytes", "Memory of keys, copies, clients and scripts", memory.used())
                .gauge(
                        "rondo_memory_stored_bytes",
                        "The data that counts for the limit",
                        use.usage().storedBytes())
                .gauge(
                        "rondo_memory_limit_bytes",
                        "maxmemory, or what the heap can hold",
                        use.policy().limitBytes())
                .gauge(
                        "rondo_memory_is_cache",
                        "Whether the node evicts keys to make room",
                        use.policy().isCache())
                .counter(
                        "rondo_syncs_refused",
                        "Syncs and merges refused for lack of memory",
                        use.syncBudget().refusals())
                .gauge("rondo_memory_max_bytes", "The directive maxmemory; 0 = no limit", config.get(Config.MAX_MEMORY))
                .gauge("rondo_memory_data_bytes", "Memory of keys and values, with copies", memory.data())
                .gauge("rondo_memory_clients_bytes", "Memory of clients and their buffers", memory.clients())
                .gauge("rondo_memory_fragmented_bytes", "Gaps between keys in slabs", allocator.gapBytes())
                .gauge("rondo_memory_idle_bytes", "Empty slabs and chunks, kept for new values", allocator.idleBytes())
                .counter(
                        "rondo_memory_moved_keys",
                        "Keys that compaction has moved",
                        use.allocator().slabs().compactor().hits());
    }

    private void keys(Metrics metrics) {
        metrics.gauges("rondo_keys", "Keys that this node serves", values -> {
                    for (Database database : node.databases().used()) {
                        values.add(database.primaryKeys(), "database", Integer.toString(database.number()));
                    }
                })
                .counter("rondo_keyspace_hits", "Keys that were read and found", sum(shard -> shard.hits))
                .counter("rondo_keyspace_misses", "Keys that were read and not found", sum(shard -> shard.misses))
                .counter("rondo_keys_expired", "Keys that have expired", sum(shard -> shard.expired))
                .counter("rondo_keys_evicted", "Keys that had to go because of maxmemory", sum(shard -> shard.evicted))
                .gauge(
                        "rondo_keys_quarantined",
                        "Keys with a write that could not be replayed",
                        node.databases().memory().quarantined().keys());
    }

    private long sum(ToLongFunction<CommandStats.Shard> counter) {
        return node.commandStats().sum(counter);
    }

    private void persistence(Metrics metrics) {

        Snapshots snapshots = storage.snapshots();
        Aof log = storage.aof();
        metrics.gauge("rondo_loading", "Whether the node loads its data from disk", storage.isLoading())
                .gauge(
                        "rondo_snapshot_saved_timestamp_seconds",
                        "When the last snapshot was complete",
                        snapshots.savedAtMs() / MS_PER_S)
                .gauge("rondo_snapshot_failed", "Whether the last snapshot has failed", snapshots.hasFailed())
                .counter(
                        "rondo_snapshots_out_of_memory",
                        "Snapshots that were given up because keys changed too fast",
                        node.databases().memory().snapshotBudget().givenUp())
                .gauge(
                        "rondo_snapshot_missing_changes",
                        "Changes since the last snapshot",
                        snapshots.changesSinceSave())
                .gauge("rondo_aof_enabled", "Whether the append-only log is switched on", log.isEnabled())
                .gauge("rondo_aof_failed", "Whether the append-only log can't be written", log.hasFailed())
                .gauge("rondo_aof_size_bytes", "Size of the append-only log", log.bytes())
                .gauge(
                        "rondo_aof_unwritten_bytes",
                        "Changes that wait to be written to the append-only log",
                        log.unwrittenBytes())
                .times(
                        "rondo_aof_fsync_duration_seconds",
                        "Time until the disk has confirmed writes of the append-only log",
                        log.fsyncs()::addTo);
    }

    private void threads(Metrics metrics) {
        metrics.counter(
                        "rondo_event_loop_busy_seconds",
                        "Time in which event loops did not wait for input",
                        node.network().loopBusyNs() / NS_PER_S)
                .gauge(
                        "rondo_threads_stalled",
                        "Threads that have not moved for 5 s",
                        watchdog.stalled().size())
                .counter("rondo_thread_stalls", "Times that a thread did not move for 5 s", watchdog.stalls())
                .counter(
                        "rondo_node_stuck",
                        "Times that the node made no progress for cluster-node-timeout",
                        watchdog.timesStuck());
    }
}
