package dev.rondo.server.command.admin;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ProcessFacts;
import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.acl.Denial;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.RedisModule;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Percentiles;
import dev.rondo.server.dispatch.AllocatorStats;
import dev.rondo.server.dispatch.ClientStats;
import dev.rondo.server.dispatch.MemoryStats;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.TrackingTable;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Rate;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.Systemd;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.slab.Compactor;
import dev.rondo.server.slab.Slabs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The sections of INFO about the node as a whole. Fields and their order match Redis 7.2, as far as they mean something
 * here. Thread-safe, apart from {@link #sample}.
 */
public final class NodeInfo {
    private static final double BYTES_PER_KILOBYTE = 1024;

    private final NodeRuntime runtime;
    private final Supplier<Node> node;
    private final String multiplexer;
    private final Config config;
    private final NetworkStats network;
    private final String runId;
    private final Broker broker;
    private final Watchdog watchdog;
    private final IntSupplier port;
    private final long startedAtNs;

    private final LongAdder expiryNs = new LongAdder();
    private final LongAdder expiryCutShort = new LongAdder();
    private final Rate commands;
    private final Rate bytesIn;
    private final Rate bytesOut;
    private final Rate loopRounds;
    private final Rate roundNs;

    /**
     * Prepares the sections.
     *
     * @param node the node, available before the first INFO
     * @param runId see {@link #newRunId}
     * @param port the port that clients connect to
     */
    public NodeInfo(
            Sockets sockets,
            Supplier<Node> node,
            Config config,
            NetworkStats network,
            Broker broker,
            Watchdog watchdog,
            String runId,
            IntSupplier port) {
        this.runtime = sockets.runtime();
        this.runId = runId;
        this.startedAtNs = runtime.nanoTime();
        this.node = node;
        this.multiplexer = sockets.multiplexer();
        this.config = config;
        this.network = network;
        this.broker = broker;
        this.watchdog = watchdog;
        this.port = port;
        this.commands = Rate.perSecond(runtime, () -> commandStats().sum(shard -> shard.processed));
        this.bytesIn = Rate.perSecond(runtime, network.bytesReceived::sum);
        this.bytesOut = Rate.perSecond(runtime, network.bytesSent::sum);
        this.loopRounds = Rate.perSecond(runtime, network::loopRounds);
        this.roundNs = Rate.per(network::loopRounds, network::loopBusyNs);
    }

    private void modules(InfoText text) {
        for (RedisModule module : node.get().commands().modules()) {
            text.field(
                    "module",
                    "name=" + module.name() + ",ver=" + module.version()
                            + ",api=1,filters=0,usedby=[],using=[],options=[]");
        }
    }

    /** The id of one start of a node: 40 hexadecimal digits. */
    public static String newRunId(NodeRuntime runtime) {
        byte[] bytes = new byte[20];
        runtime.secureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Adds all sections. */
    public void addTo(InfoSections info, Consumer<InfoText> replication) {
        info.add(InfoSection.of("Server", this::server))
                .add(InfoSection.of("Clients", this::clients))
                .add(InfoSection.of("Memory", this::memory))
                .add(InfoSection.of("Persistence", text -> node.get().storage().writeInfo(text)))
                .add(InfoSection.of("Stats", this::stats))
                .add(InfoSection.of("Replication", replication))
                .add(InfoSection.of("CPU", this::cpu))
                .add(InfoSection.of("Modules", this::modules))
                .addOnRequest(InfoSection.of("Commandstats", this::commandStats))
                .add(InfoSection.of("Errorstats", this::errorStats))
                .addOnRequest(InfoSection.of("Latencystats", this::latencyStats))
                .add(InfoSection.of("Cluster", text -> text.field("cluster_enabled", isCluster())))
                .add(InfoSection.of("Keyspace", this::keyspace))
                .addByName(new KeySizes(() -> node.get().databases()));
    }

    /**
     * Notes a round of active expiry.
     *
     * @param tookNs how long it took
     * @param budgetNs how long it was allowed to take
     */
    public void expired(long tookNs, long budgetNs) {
        expiryNs.add(tookNs);
        expiryCutShort.add(tookNs >= budgetNs ? 1 : 0);
    }

    /** Called every tenth of a second by one thread. */
    public void sample() {
        commands.sample();
        bytesIn.sample();
        bytesOut.sample();
        loopRounds.sample();
        roundNs.sample();
    }

    private CommandStats commandStats() {
        return node.get().commandStats();
    }

    private boolean isCluster() {
        return node.get().ownership().isCluster();
    }

    private void server(InfoText text) {
        long uptimeSeconds = (runtime.nanoTime() - startedAtNs) / 1_000_000_000L;
        Path file = config.file();

        text.field("redis_version", Version.REDIS)
                .field("rondo_version", Version.rondo())
                .field("redis_mode", isCluster() ? "cluster" : "standalone")
                .field(
                        "os",
                        System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                                + System.getProperty("os.arch"))
                .field("arch_bits", 64)
                .field("monotonic_clock", "System.nanoTime")
                .field("multiplexing_api", multiplexer)
                .field("java_version", System.getProperty("java.version"))
                .field("java_vm", System.getProperty("java.vm.name"))
                .field("process_id", runtime.process().pid())
                .field("process_supervised", Systemd.of(config.get(Config.SUPERVISED)) == null ? "no" : "systemd")
                .field("run_id", runId)
                .field("tcp_port", port.getAsInt())
                .field("server_time_usec", node.get().clock().nowMicros())
                .field("uptime_in_seconds", uptimeSeconds)
                .field("uptime_in_days", uptimeSeconds / 86_400)
                .field("hz", config.get(Config.HZ))
                .field("configured_hz", config.get(Config.HZ))
                .field("lru_clock", node.get().clock().nowMs() / 1000 & 0xffffff)
                .field("executable", Ascii.utf8(runtime.process().executable()))
                .field("config_file", file == null ? "" : Ascii.utf8(file.toString()))
                .field("io_threads_active", 0)
                .field("availability_zone", Ascii.utf8(config.get(Config.ZONE)));
        List<String> listeners = listeners();
        for (int i = 0; i < listeners.size(); i++) {
            text.field("listener" + i, Ascii.utf8(listeners.get(i)));
        }
        text.field(
                "working_directory", config.dir().toAbsolutePath().normalize().toString());
    }

    private List<String> listeners() {
        List<String> listeners = new ArrayList<>();
        if (config.get(Config.PORT) != 0) {
            listeners.add(listener("tcp", port.getAsInt()));
        }
        if (!config.get(Config.UNIX_SOCKET).isEmpty()) {
            listeners.add("name=unix,bind=" + config.get(Config.UNIX_SOCKET));
        }
        if (config.get(Config.TLS_PORT) != 0) {
            listeners.add(listener("tls", config.get(Config.TLS_PORT)));
        }
        return listeners;
    }

    private String listener(String name, int onPort) {
        String bound = config.get(Config.BIND).stream()
                .map(address -> ",bind=" + address)
                .collect(Collectors.joining());
        return "name=" + name + bound + ",port=" + onPort;
    }

    private void clients(InfoText text) {
        Clients clients = node.get().clients();
        ClientStats stats = ClientStats.of(node.get());
        text.field("connected_clients", stats.connected())
                .field("maxclients", config.get(Config.MAX_CLIENTS))
                .field("client_recent_max_input_buffer", clients.memory().recentMostInputBytes())
                .field("client_recent_max_output_buffer", clients.memory().recentMostOutputBytes())
                .field("blocked_clients", stats.blocked())
                .field("tracking_clients", node.get().databases().tracking().trackers())
                .field("pubsub_clients", stats.subscribed())
                .field("watching_clients", stats.watching())
                .field("clients_in_timeout_table", stats.withTimeout())
                .field("total_blocking_keys", stats.blockingKeys())
                .field("total_blocking_keys_on_nokey", stats.blockingKeysOnDeletion())
                .field("paused_requests", node.get().pauseGate().waiting());
    }

    private void memory(InfoText text) {
        MemoryStats stats = MemoryStats.of(node.get());
        NodeMemory memory = node.get().databases().memory();
        EvictionRules rules = memory.rules();
        long used = stats.used();
        long peak = Math.max(memory.usage().peakBytes(), used);
        long resident = runtime.process().residentBytes();
        long heap = runtime.heap().usedBytes();
        Scripts scripts = node.get().scripts();
        text.bytes("used_memory", used)
                .bytes("used_memory_rss", resident)
                .bytes("used_memory_peak", peak)
                .field("used_memory_peak_perc", percent(used, peak))
                .field("used_memory_overhead", stats.overhead())
                .field("used_memory_startup", 0)
                .field("used_memory_dataset", stats.dataset())
                .field("used_memory_dataset_perc", percent(stats.dataset(), used))
                .bytes("total_system_memory", runtime.process().systemMemoryBytes())
                .bytes("jvm_heap_used", heap)
                .bytes("jvm_heap_max", Runtime.getRuntime().maxMemory())
                .bytes("jvm_heap_committed", runtime.heap().committedBytes())
                .bytes("maxmemory", rules.maxBytes())
                .field("maxmemory_policy", rules.policy().redisName())
                .bytes("stored_memory", memory.usage().storedBytes())
                .bytes("memory_limit", memory.policy().limitBytes())
                .bytes("memory_watermark", memory.policy().watermarkBytes())
                .bytes("used_memory_lua", scripts.memoryBytes())
                .field("used_memory_vm_eval", scripts.memoryBytes())
                .field("used_memory_vm_functions", scripts.functions().memoryBytes())
                .bytes(
                        "used_memory_vm_total",
                        scripts.memoryBytes() + scripts.functions().memoryBytes())
                .field("used_memory_scripts_eval", scripts.cache().bytes())
                .field("used_memory_functions", scripts.functions().codeBytes())
                .bytes(
                        "used_memory_scripts",
                        scripts.cache().bytes() + scripts.functions().codeBytes())
                .field("number_of_cached_scripts", scripts.cache().size())
                .field("evicted_scripts", scripts.cache().evicted())
                .field("number_of_functions", scripts.functions().functionCount())
                .field("number_of_libraries", scripts.functions().all().size())
                .field(
                        "mem_not_counted_for_evict",
                        stats.used() - Math.min(stats.used(), memory.usage().storedBytes()))
                .field("mem_clients_normal", stats.clients())
                .field("mem_replication_backlog", 0)
                .field("mem_aof_buffer", node.get().storage().aofBufferBytes())
                .field("lazyfree_pending_objects", memory.allocator().lazyFree().pendingKeys())
                .field("lazyfreed_objects", commandStats().sum(shard -> shard.lazilyFreed));
        allocator(text, AllocatorStats.of(stats, memory), memory.allocator().slabs(), resident);
    }

    private static void allocator(InfoText text, AllocatorStats stats, Slabs slabs, long processBytes) {
        text.field("mem_allocator", "rondo-slabs")
                .field("allocator_allocated", stats.allocated())
                .field("allocator_active", stats.active())
                .field("allocator_resident", stats.resident());
        excess(text, "allocator_frag", stats.active(), stats.allocated());
        excess(text, "allocator_rss", stats.resident(), stats.active());
        excess(text, "rss_overhead", processBytes, stats.resident());
        excess(text, "mem_fragmentation", processBytes, stats.allocated());
        text.field("slab_record_bytes", slabs.liveBytes())
                .field("slab_total_bytes", slabs.residentBytes())
                .field("active_defrag_running", slabs.compactor().isDue());
    }

    private static void excess(InfoText text, String name, long bytes, long baseBytes) {
        text.field(name + "_ratio", (double) bytes / Math.max(1, baseBytes), 2)
                .field(name + "_bytes", bytes - baseBytes);
    }

    private static String percent(long part, long whole) {
        return InfoText.decimal(whole == 0 ? 0 : 100.0 * part / whole, 2) + "%";
    }

    private void stats(InfoText text) {
        CommandStats stats = commandStats();
        TrackingTable tracking = node.get().databases().tracking();
        NodeMemory memory = node.get().databases().memory();
        Compactor compactor =
                node.get().databases().memory().allocator().slabs().compactor();
        text.field("total_connections_received", network.connectionsReceived.sum())
                .field("total_commands_processed", stats.sum(shard -> shard.processed))
                .field("instantaneous_ops_per_sec", Math.round(commands.mean()))
                .field("total_net_input_bytes", network.bytesReceived.sum())
                .field("total_net_output_bytes", network.bytesSent.sum())
                .field("instantaneous_input_kbps", bytesIn.mean() / BYTES_PER_KILOBYTE, 2)
                .field("instantaneous_output_kbps", bytesOut.mean() / BYTES_PER_KILOBYTE, 2)
                .field("rejected_connections", network.connectionsRejected.sum())
                .field("tls_handshakes_failed", network.tlsHandshakesFailed.sum())
                .field("rejected_large_effects", stats.sum(shard -> shard.oversizedWrites))
                .field("expired_subkeys", stats.sum(shard -> shard.expiredParts))
                .field("expired_keys", stats.sum(shard -> shard.expired))
                .field("expired_time_cap_reached_count", expiryCutShort.sum())
                .field("expire_cycle_cpu_milliseconds", TimeUnit.NANOSECONDS.toMillis(expiryNs.sum()))
                .field(
                        "quarantined_keys",
                        node.get().databases().memory().quarantined().keys())
                .field("evicted_keys", stats.sum(shard -> shard.evicted))
                .field("evicted_clients", network.clientsEvicted.sum())
                .field("total_eviction_exceeded_time", memory.eviction().exceededInAllMs())
                .field("current_eviction_exceeded_time", memory.eviction().exceededForMs())
                .field("keyspace_hits", stats.sum(shard -> shard.hits))
                .field("keyspace_misses", stats.sum(shard -> shard.misses))
                .field("pubsub_channels", broker.count(Kind.CHANNEL))
                .field("pubsub_patterns", broker.count(Kind.PATTERN))
                .field("pubsubshard_channels", broker.count(Kind.SHARD_CHANNEL))
                .field("latest_fork_usec", 0)
                .field("total_forks", 0)
                .field("migrate_cached_sockets", network.idleMigrateConnections.sum())
                .field("slave_expires_tracked_keys", 0)
                .field("active_defrag_hits", compactor.hits())
                .field("active_defrag_misses", compactor.misses())
                .field("active_defrag_key_hits", compactor.hits())
                .field("active_defrag_key_misses", compactor.misses())
                .field("tracking_total_keys", tracking.keys())
                .field("tracking_total_items", tracking.items())
                .field("tracking_total_prefixes", tracking.prefixes())
                .field("total_error_replies", stats.sum(shard -> shard.errorReplies))
                .field("total_reads_processed", network.reads.sum())
                .field("total_writes_processed", network.writes.sum())
                .field("protocol_errors", network.protocolErrors.sum())
                .field("client_query_buffer_limit_disconnections", network.queryLimitDisconnections.sum())
                .field("client_output_buffer_limit_disconnections", network.outputLimitDisconnections.sum())
                .field("eventloop_cycles", network.loopRounds())
                .field("eventloop_duration_sum", TimeUnit.NANOSECONDS.toMicros(network.loopBusyNs()))
                .field("eventloop_duration_cmd_sum", TimeUnit.NANOSECONDS.toMicros(stats.eventLoopNs()))
                .field("instantaneous_eventloop_cycles_per_sec", Math.round(loopRounds.mean()))
                .field("instantaneous_eventloop_duration_usec", Math.round(roundNs.mean() / 1000))
                .field("stalled_threads", watchdog.stalled().size())
                .field("total_thread_stalls", watchdog.stalls())
                .field("stuck_threads", watchdog.stuck().size())
                .field("total_times_stuck", watchdog.timesStuck());
        AccessLog refusals = node.get().access().log();
        text.field("acl_access_denied_auth", refusals.count(Denial.Reason.AUTH))
                .field("acl_access_denied_cmd", refusals.count(Denial.Reason.COMMAND))
                .field("acl_access_denied_key", refusals.count(Denial.Reason.KEY))
                .field("acl_access_denied_channel", refusals.count(Denial.Reason.CHANNEL))
                .field("acl_access_denied_tls_cert", refusals.count(Denial.Reason.TLS_CERT))
                .field("acl_access_denied_db", refusals.count(Denial.Reason.DATABASE));
    }

    private void cpu(InfoText text) {
        ProcessFacts.CpuSeconds cpu = runtime.process().cpu();
        text.field("used_cpu_sys", cpu.system(), 6)
                .field("used_cpu_user", cpu.user(), 6)
                .field("used_cpu_sys_children", cpu.childSystem(), 6)
                .field("used_cpu_user_children", cpu.childUser(), 6);
    }

    private void commandStats(InfoText text) {
        node.get()
                .commands()
                .forEachUsed(
                        commandStats(),
                        (name, calls, usec, rejected, failed) -> text.field(
                                "cmdstat_" + name,
                                "calls=" + calls + ",usec=" + usec + ",usec_per_call="
                                        + InfoText.decimal(calls == 0 ? 0 : (double) usec / calls, 2)
                                        + ",rejected_calls=" + rejected + ",failed_calls=" + failed));
    }

    private void latencyStats(InfoText text) {
        List<Double> percentiles = config.get(Config.LATENCY_PERCENTILES);
        List<String> labels = percentiles.stream()
                .map(each -> "p" + Percentiles.text(each) + "=")
                .toList();
        node.get().commands().forEachTimed(commandStats(), (name, histogram) -> {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < labels.size(); i++) {
                line.append(i == 0 ? "" : ",")
                        .append(labels.get(i))
                        .append(InfoText.decimal(histogram.percentileNs(percentiles.get(i)) / 1000.0, 3));
            }
            text.field("latency_percentiles_usec_" + name, line.toString());
        });
    }

    private void errorStats(InfoText text) {
        node.get().errorStats().counts().forEach((code, count) -> text.field("errorstat_" + code, "count=" + count));
    }

    private void keyspace(InfoText text) {
        for (Database database : node.get().databases().used()) {
            long keys = database.primaryKeys();
            if (keys > 0) {
                KeyspaceStats stats =
                        KeyspaceStats.of(database, node.get().clock().nowMs());
                text.field(
                        "db" + database.number(),
                        "keys=" + keys + ",expires=" + stats.expires() + ",avg_ttl=" + stats.meanTtlMs());
            }
        }
    }
}
