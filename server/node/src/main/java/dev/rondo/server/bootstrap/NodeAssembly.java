package dev.rondo.server.bootstrap;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.Users;
import dev.rondo.server.backup.node.BackupSchedule;
import dev.rondo.server.backup.node.SnapshotSessions;
import dev.rondo.server.bootstrap.directives.BindAddresses;
import dev.rondo.server.bootstrap.directives.ClusterAddress;
import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.bootstrap.directives.ConfiguredTls;
import dev.rondo.server.bootstrap.directives.ConfiguredUsers;
import dev.rondo.server.bootstrap.directives.LiveConfig;
import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.bootstrap.process.GcPacing;
import dev.rondo.server.bootstrap.process.HeapMeter;
import dev.rondo.server.bootstrap.process.HeapTrimmer;
import dev.rondo.server.bootstrap.process.Housekeeping;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.bootstrap.state.ClusterState;
import dev.rondo.server.client.Clients;
import dev.rondo.server.client.SlowReplyExecutor;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.shard.GracefulLeave;
import dev.rondo.server.cluster.commands.ClusterCommands;
import dev.rondo.server.cluster.commands.ReplicationCommands;
import dev.rondo.server.cluster.commands.RondoCommands;
import dev.rondo.server.cluster.commands.SafetyCommands;
import dev.rondo.server.cluster.raft.ClusterClock;
import dev.rondo.server.cluster.raft.PlacementSettings;
import dev.rondo.server.cluster.raft.RaftCluster;
import dev.rondo.server.cluster.raft.RaftForm;
import dev.rondo.server.cluster.raft.ReplicatedForm;
import dev.rondo.server.cluster.raft.ShardedForm;
import dev.rondo.server.cluster.raft.data.GroupParts;
import dev.rondo.server.cluster.safety.LocalNode;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.cluster.status.ClusterInfo;
import dev.rondo.server.cluster.status.ClusterMetrics;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.ErrorStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.command.admin.ReplicaOfCommands;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.OutputLimits;
import dev.rondo.server.config.StartException;
import dev.rondo.server.console.Console;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.dispatch.AccessControl;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.MemoryStats;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.dispatch.SharedState;
import dev.rondo.server.dispatch.observer.Observers;
import dev.rondo.server.dispatch.replay.Replayer;
import dev.rondo.server.gateway.Gateway;
import dev.rondo.server.group.Group;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EffectCarrier;
import dev.rondo.server.metrics.Info;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.metrics.node.NodeInfo;
import dev.rondo.server.metrics.node.NodeMetrics;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.ListenerSettings;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.persistence.snapshot.SnapshotSource;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.psync.ReplicaFeed;
import dev.rondo.server.psync.ReplicaOf;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.LibraryAnnouncement;
import dev.rondo.server.transport.Purpose;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.generic.PieceCommands;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts the parts of a node together. {@link StartSequence} starts them, and {@link StopSequence} stops them.
 *
 * <p>Some parts need others that are created later. They reach those through callbacks.
 */
final class NodeAssembly {

    private final Platform platform;
    private final NodeRuntime runtime;
    private final Config config;
    private final BindAddresses addresses;
    private final ClusterAddress address;
    private final DataDirectory directory;
    private final TestHooks hooks;
    private final Clock clock;
    private final CommandStats stats = new CommandStats(Commands.MAX_COMMANDS);
    private final AtomicReference<Node> node = new AtomicReference<>();
    private final Housekeeping housekeeping;
    private final SlowReplyExecutor slowReplies;
    private final HeapMeter heap;
    private final Watchdog watchdog;
    private final PauseGate pauseGate = new PauseGate();
    private final AtomicBoolean activeExpiry = new AtomicBoolean(true);
    private final Broker broker = new Broker(new ClusterRelay());
    private final KeyspaceEvents events = new KeyspaceEvents(broker);
    private final CompletableFuture<Void> assembled = new CompletableFuture<>();
    private final @Nullable ClusterService cluster;
    private final @Nullable RaftCluster raft; // null unless Raft groups have the keys
    private final @Nullable Group group; // null unless the server is replicated
    private final @Nullable GroupPorts groupPorts; // null unless the server is replicated
    private final @Nullable GracefulLeave gracefulLeave; // null without a cluster
    private final @Nullable SafetyCheck safety; // null without a cluster
    private final @Nullable Gateway gateway;
    private final @Nullable ClusterState state; // null without a cluster
    private final Scripts scripts;
    private final Replayer replayer;
    private final SlotHistory history = new ClusterHistory();
    private final Storage storage;
    private final SnapshotSessions snapshotSessions;
    private final BackupSchedule backups;
    private final ReplicaFeed feed;
    private final ReplicaOf replicaOf;
    private final PrimaryRole primaryRole;
    private final Listener listener;
    private final NodeInfo nodeInfo;
    private final LiveConfig liveConfig;
    private final @Nullable Console console; // null without a port for it
    private final @Nullable Monitoring monitoring; // null without a port for it
    private final Health health;
    private final StopSequence stopSequence;

    /** Adds each part that has threads or open files to {@code rollback}. The caller must run it after a failure. */
    NodeAssembly(
            Platform platform,
            Config config,
            BindAddresses addresses,
            DataDirectory directory,
            TestHooks hooks,
            StartupCleanup rollback)
            throws StartException {
        this.platform = platform;
        this.runtime = platform.runtime();
        this.housekeeping = rollback.add(new Housekeeping(runtime), Housekeeping::close);
        this.slowReplies = new SlowReplyExecutor(runtime);
        this.config = config;
        this.addresses = addresses;
        this.address = new ClusterAddress(config, addresses);
        this.directory = directory;
        this.hooks = hooks;
        this.watchdog = new Watchdog(runtime, () -> config.get(Config.NODE_TIMEOUT_MS));
        Clock wall = hooks.clock().apply(Clock.of(runtime));
        ClusterClock ofRaft = ConfiguredCommits.usesRaft(config) ? new ClusterClock(wall, runtime::nanoTime) : null;
        this.clock = ofRaft == null ? wall : ofRaft;
        Observers observers = new Observers(runtime, clock);

        DataTypes types = new DataTypes(hooks.types());
        Databases databases = isSharded()
                ? Databases.sharded(
                        runtime, Math.max(config.get(Config.DATABASES), config.get(Config.CLUSTER_DATABASES)), types)
                : new Databases(runtime, config.get(Config.DATABASES), Slot.Role.PRIMARY, types);
        databases.tracking().notifier(task -> housekeeping.after(0, task));
        this.heap = new HeapMeter(runtime, databases.memory());
        if (config.form().hasPeers()) {
            heap.tick(); // the first report and the first syncs need the limit
        }
        this.replayer = new Replayer(databases, () -> node().commands(), stats);
        this.feed = new ReplicaFeed(config, databases, () -> node().commands(), this::primaryTerm, this::replicationId);
        this.storage = new Storage(config, directory.path(), databases, snapshotNeeds(), this::holdBack);
        this.cluster = config.form().hasPeers() ? rollback.add(clusterService(databases), ClusterService::close) : null;
        this.scripts = new Scripts(runtime, this::node, isSharded(), () -> config.get(Config.BUSY_REPLY_THRESHOLD_MS));
        this.raft = cluster == null || ofRaft == null ? null : raftCluster(cluster, databases, ofRaft, rollback);
        this.group = raft == null ? null : raft.group();

        this.gracefulLeave = cluster == null ? null : new GracefulLeave(cluster, databases.get(0));
        this.safety = cluster == null ? null : newSafetyCheck(cluster);
        Users users = new Users();
        Clients clients = new Clients(runtime, clock, users);
        this.state = cluster == null ? null : rollback.add(clusterState(cluster), ClusterState::close);
        NetworkStats network = new NetworkStats();
        Info info = new Info();
        ConfiguredTls tls = new ConfiguredTls(runtime);
        NodeParts parts = nodeParts(info, network, tls);
        this.replicaOf = new ReplicaOf(parts, new ReplicaOfHost(), feed, directory.path());
        this.primaryRole = new PrimaryRole(replicaOf, feed);
        this.groupPorts = cluster == null || group == null
                ? null
                : new GroupPorts(runtime, group, cluster.transport(), config, housekeeping, primaryRole);
        this.gateway = cluster == null ? null : new Gateway(new GatewayTopology(cluster), parts);
        BackupTopology topology = cluster == null ? null : new BackupTopology(cluster, raft);
        this.snapshotSessions = new SnapshotSessions(runtime, config, this::node, snapshotNeeds(), topology);
        this.backups = new BackupSchedule(runtime, snapshotSessions);
        node.set(newNode(databases, parts, users, clients, observers));
        this.listener = new Listener(platform.sockets(), listenerSettings(), this::newHandler, network);
        rollback.add(listener, Listener::close);
        tls.apply(config, listener, housekeeping);
        this.nodeInfo = new NodeInfo(platform.sockets(), this::node, config, network, broker, watchdog, listener::port);
        nodeInfo.addTo(info, text -> primaryRole.writeInfo(text, 0, List.of(), false));
        if (cluster != null) {
            connect(cluster, info);
        }
        if (cluster != null && gateway != null) {
            open(cluster, gateway, info);
        }
        if (groupPorts != null) {
            groupPorts.open(listener, node(), info);
        }
        if (config.get(Config.REPLICA_PORT) > 0) {
            listener.alsoOn(config.get(Config.REPLICA_PORT), () -> new Dispatcher(node(), true));
        }
        this.liveConfig =
                new LiveConfig(config, listener, this::listenerSettings, clients, databases, events, observers);
        this.console = config.get(Config.CONSOLE_PORT) == 0 ? null : newConsole(tls, users, rollback);
        this.health = new Health(
                databases, listener, housekeeping, watchdog, cluster, raft, groupPorts, storage, this::isClosing);
        this.monitoring = config.get(Config.METRICS_PORT) == 0 ? null : newMonitoring(rollback);
        this.stopSequence = new StopSequence(
                config,
                directory,
                node(),
                ports(),
                cluster,
                state,
                raft,
                gracefulLeave,
                housekeeping,
                slowReplies,
                backups,
                replicaOf,
                heap,
                watchdog);
        config.whenChanged(() -> MemoryStats.measure(node())); // compares a new limit with the present use
        listener.protectWhile(() -> config.get(Config.PROTECTED_MODE)
                && users.defaultAccount().user().needsNoPassword());
        if (!isSharded()) {
            housekeeping.every(ReplicaOf.TICK_MS, replicaOf::tick);
            housekeeping.every(ReplicaOf.TICK_MS, feed::tick);
        }
        assembled.complete(null);
    }

    /**
     * Prepares the start of the parts.
     *
     * @param startNs {@link System#nanoTime} when the start began
     */
    StartSequence newStartSequence(long startNs) {
        ClusterJoin join = cluster == null
                ? null
                : new ClusterJoin(
                        cluster,
                        requireNonNull(state),
                        raft,
                        address,
                        directory,
                        replayer,
                        history,
                        hooks.tables(),
                        startNs);
        PeriodicTasks tasks =
                new PeriodicTasks(node(), config, housekeeping, heap, nodeInfo, liveConfig, activeExpiry, cluster);
        return new StartSequence(
                platform.sockets(),
                config,
                addresses,
                node(),
                liveConfig,
                ports(),
                join,
                news -> logLibrary(news, 0),
                tasks,
                backups,
                health);
    }

    /** See {@link NodeLifecycle#check}. */
    void checkRestart(Config next) throws StartException {
        StartChecks.run(next);
        BindAddresses.afterRestart(platform.sockets(), next, config);
        ConfiguredTls.check(next);
        next.renames().of(node().commands().commands());
        new ConfiguredUsers(next, new Users(), node().access().rules()).load();
    }

    StopSequence stopSequence() {
        return stopSequence;
    }

    CommandTable commandTable() {
        return node().commands();
    }

    Health health() {
        return health;
    }

    int port() {
        return listener.port();
    }

    /** The slot table that this node follows; null without a cluster. */
    @Nullable SlotTable table() {
        return cluster == null ? null : cluster.table();
    }

    @Nullable Group group() {
        return group;
    }

    /** See {@link NodeLifecycle#ownJvm}. */
    void ownJvm() {
        NodeMemory memory = node().databases().memory();
        GcPacing.ofJvm(memory).ifPresent(pacing -> housekeeping.every(PeriodicTasks.TICK_MS, pacing::tick));
        HeapTrimmer.ofJvm(runtime, memory)
                .ifPresent(
                        trimmer -> housekeeping.every(PeriodicTasks.TICK_MS, () -> trimmer.tick(runtime.nanoTime())));
    }

    private NodeParts nodeParts(Info info, NetworkStats network, ConfiguredTls tls) {
        return new NodeParts(
                platform.sockets(),
                this::node,
                config,
                info,
                network,
                tls::outgoing,
                broker,
                housekeeping,
                slowReplies,
                activeExpiry,
                scripts,
                state == null ? SharedState.NONE : state,
                () -> stopSequence.stop(),
                () -> stopSequence.stopNow());
    }

    private Node newNode(Databases databases, NodeParts parts, Users users, Clients clients, Observers observers)
            throws StartException {
        CommitMode commitMode = hooks.commits().apply(commitMode(databases));
        databases.maxRequestBytes(commitMode.maxRequestBytes());
        if (commitMode.maxRequestBytes() != Long.MAX_VALUE) {
            databases.memory().limits().carrier(EffectCarrier.RAFT_LOG);
        } else if (databases.isSharded()) {
            databases.memory().limits().carrier(EffectCarrier.STREAM);
        }
        List<CommandSpec> commands = commands(parts);
        CommandTable table = new CommandTable(commands, config.renames().of(commands));
        AccessControl access = new AccessControl(users, table, config);
        clients.whenOpened(access::logInByCertificate);
        return new Node(
                runtime,
                table,
                databases,
                cluster == null || group != null ? Ownership.ALL_SLOTS : cluster.ownership(),
                commitMode,
                access,
                clients,
                events,
                observers,
                pauseGate,
                stats,
                new ErrorStats(),
                clock,
                scripts,
                parts.network(),
                storage);
    }

    /** Parts that are made before the node ask for it only when they run. */
    private Node node() {
        return requireNonNull(node.get());
    }

    private RequestHandler newHandler() {
        if (groupPorts != null) {
            return groupPorts.newHandler(node());
        }
        return gateway == null ? new Dispatcher(node()) : gateway.newClusterHandler();
    }

    private Console newConsole(ConfiguredTls tls, Users users, StartupCleanup rollback) {
        ConsoleNodes nodes = new ConsoleNodes(cluster, tls, addresses.forLocalClients(), config);
        return rollback.add(new Console(platform.sockets(), nodes, users, node().commands()), Console::close);
    }

    private Monitoring newMonitoring(StartupCleanup rollback) {
        return rollback.add(new Monitoring(platform.sockets(), metrics(), health, safety), Monitoring::close);
    }

    private SafetyCheck newSafetyCheck(ClusterService of) {
        return new SafetyCheck(
                of, () -> config.get(Config.REPLICAS), raft == null ? null : raft::slotsWithoutRoom, new CheckedNode());
    }

    /** This node as the safety check sees it. */
    private final class CheckedNode implements LocalNode {
        @Override
        public @Nullable String outage() {
            return health.outage();
        }

        @Override
        public boolean isStopping() {
            return stopSequence.isStopping();
        }

        @Override
        public @Nullable String restartRefusal() {
            return stopSequence.restartRefusal();
        }

        @Override
        public void restart(boolean isForced) {
            stopSequence.restart(isForced);
        }

        @Override
        public void leave(boolean isForced) {
            stopSequence.leave(isForced);
        }
    }

    /** The term in which this node is the primary of its group; 0 if it is not. A single server has only one term. */
    private long primaryTerm() {
        return raft != null && raft.form() instanceof ReplicatedForm data ? data.term() : 1;
    }

    private String replicationId() {
        return group == null ? nodeInfo.runId() : group.self().id().hex();
    }

    private final class ReplicaOfHost implements ReplicaOf.Host {
        @Override
        public long term() {
            return storage.isLoading() ? 0 : primaryTerm();
        }

        @Override
        public int port() {
            return listener.port();
        }

        @Override
        public @Nullable ClientTls tls() throws IOException {
            return ConfiguredTls.readForReplication(config);
        }
    }

    /** A part can fail on a thread of its own while the constructor still runs. The stop then waits for all parts. */
    private void stopRefused(String sentence) {
        if (assembled.isDone()) {
            stopSequence.stopRefused(sentence);
        } else {
            assembled.thenRun(() -> stopSequence.stopRefused(sentence));
        }
    }

    private boolean isClosing() {
        return stopSequence.isClosing();
    }

    private Ports ports() {
        return new Ports(listener, console, monitoring);
    }

    private boolean isSharded() {
        return config.form() == Form.SHARDED;
    }

    /** The cluster that clients and commands see; null unless it is sharded. */
    private @Nullable ClusterService shards() {
        return isSharded() ? cluster : null;
    }

    private SnapshotSource snapshotNeeds() {
        return new NodeSnapshotSource(() -> scripts, isSharded() ? history : null, stats, clock, pauseGate);
    }

    /** The parts that have metrics. */
    private List<Consumer<Metrics>> metrics() {
        List<Consumer<Metrics>> parts = new ArrayList<>();
        parts.add(new NodeMetrics(node(), config, watchdog)::addTo);
        parts.add(backups::addTo);
        if (cluster != null) {
            parts.add(new ClusterMetrics(
                    cluster,
                    isSharded() ? node().databases().get(0) : null,
                    node().commitMode().stats())::addTo);
        }
        if (raft != null) {
            parts.add(raft::addTo);
        }
        if (state != null) {
            parts.add(state::addTo);
        }
        if (console != null) {
            parts.add(console::addTo);
        }
        if (groupPorts != null) {
            parts.add(metrics -> groupPorts.addTo(metrics, listener));
        }
        return parts;
    }

    private List<CommandSpec> commands(NodeParts parts) {
        List<CommandFamily> families = BuiltIns.families(hooks.types(), () -> config.get(Config.MAX_BULK_BYTES));
        List<CommandSpec> commands = new ArrayList<>(Commands.ofData(families));
        commands.addAll(Commands.ofNode(parts, families));
        commands.addAll(new ReplicaOfCommands(snapshotSessions, replicaOf, feed).commands());
        List<CommandSpec> ofRondo = new ArrayList<>(gateway == null ? List.of() : gateway.subcommands());
        ofRondo.add(snapshotSessions.subcommand());
        ofRondo.addAll(PieceCommands.subcommands());
        SafetyCommands ofSafety = cluster == null || safety == null ? null : new SafetyCommands(cluster, safety);
        commands.addAll(new ClusterCommands(
                        shards(), ofSafety, () -> node().observers().load().slots())
                .commands());
        commands.addAll(new RondoCommands(cluster, ofSafety, config, ofRondo).commands());
        ReplicationCommands ofReplication = new ReplicationCommands(shards(), new AofSyncState(storage));
        if (raft != null && raft.form() instanceof ReplicatedForm data) {
            ofReplication.waitFor(data.writes());
        }
        commands.addAll(ofReplication.commands(config.get(Config.COMMIT_MODE)));
        if (groupPorts != null) {
            commands.replaceAll(groupPorts::adapt);
        } else if (!isSharded()) {
            commands.replaceAll(primaryRole::adapt);
        }
        return commands;
    }

    /** Lets in the gateways of other nodes, and opens the port of this node's own one if it has one. */
    private void open(ClusterService of, Gateway own, Info info) {
        of.transport().accept(Purpose.GATEWAY, listener.loops(), (caller, link) -> listener.acceptFromNode(link));
        own.countSubscribers();
        housekeeping.every(Gateway.TICK_MS, own::tick);
        int port = config.get(Config.GATEWAY_PORT);
        if (port > 0) {
            listener.alsoOn(port, own::newHandler);
            own.addTo(info);
        }
    }

    /** Connects the parts that only a cluster has with the other parts. */
    private void connect(ClusterService of, Info info) {

        if (isSharded()) {
            connectSlots(of, info);
        } else {
            info.add(InfoSection.of("Cluster", text -> text.field("cluster_enabled", false)
                    .field("cluster_version", of.version().number())));
        }
        if (raft != null) {
            raft.addTo(info);
        }
    }

    private void connectSlots(ClusterService of, Info info) {
        Clients clients = node().clients();
        of.announceMovesTo(clients::doesAnyoneGetMoveNotices, clients::announceMove, clock);
        of.keepClientsOfFormerSlots(() -> TimeUnit.SECONDS.toNanos(config.get(Config.FORMER_SLOTS_TIMEOUT)), broker);
        of.replication().limitFullSyncs(() -> config.get(Config.COPY_RATE));
        new ClusterInfo(
                        of,
                        node().databases().get(0),
                        () -> gracefulLeave != null && gracefulLeave.isUnderWay(),
                        () -> config.get(Config.COMMIT_MODE),
                        node().commitMode().stats())
                .addTo(info);
    }

    private ClusterState clusterState(ClusterService of) throws StartException {
        return new ClusterState(of, config, directory.path(), scripts, news -> logLibrary(news, news.version()));
    }

    /** Appends a change of a function library to the log, in a cluster with its version. */
    private void logLibrary(LibraryAnnouncement news, long version) {
        storage.aof().library(Ascii.bytes(news.name()), version, news.isDeletion() ? null : news.code());
        feed.append(news);
    }

    /** The positions of a cluster node's slots, for its files. */
    private final class ClusterHistory implements SlotHistory {
        @Override
        public @Nullable String termOf(Slot slot) {
            return replication().termOf(slot);
        }

        @Override
        public void restore(Slot slot, String term) {
            replication().restore(slot, term);
        }

        @Override
        public void lose(Slot slot, List<byte[]> keys) {
            replication().lose(slot, keys);
        }

        private Replication replication() {
            return requireNonNull(cluster).replication();
        }
    }

    /** Holds writes back while the disk is too slow for them. */
    private void holdBack(boolean isBehind) {
        if (isBehind) {
            pauseGate.pause(PauseGate.Cause.DISK, PauseGate.Mode.WRITE, Long.MAX_VALUE);
        } else {
            pauseGate.unpause(PauseGate.Cause.DISK);
        }
    }

    /** The commit mode, which follows the configuration. */
    private CommitMode commitMode(Databases databases) {
        CommitRules rules = new ConfiguredCommits(config);
        if (cluster == null) {
            CommitPath observer = hooks.observer().follow(databases, () -> node().commands());
            return storage.commits(rules, (effects, nowMs) -> {
                feed.append(effects);
                observer.commit(effects, nowMs);
            });
        }
        if (raft != null) {
            return raft.commitMode();
        }
        return storage.commits(cluster.replication().replicaMode(rules));
    }

    private PlacementSettings placementSettings() {
        return new PlacementSettings(
                config.get(Config.ZONE),
                config.get(Config.WEIGHT),
                config.get(Config.REPLICAS),
                Duration.ofSeconds(config.get(Config.AWAY_TIMEOUT)));
    }

    private RaftCluster raftCluster(ClusterService of, Databases databases, ClusterClock time, StartupCleanup rollback)
            throws StartException {
        try {
            RaftCluster made = new RaftCluster(
                    of,
                    databases,
                    config.form(),
                    this::raftForm,
                    time,
                    Duration.ofMillis(config.get(Config.ELECTION_TIMEOUT_MS)),
                    directory.path(),
                    config.get(Config.JOIN),
                    this::placementSettings,
                    SingleServerData.exists(config)
                            ? new SingleServerData(
                                    runtime, config, snapshotNeeds(), this::node, () -> requireNonNull(state))
                            : null,
                    () -> node().commands(),
                    pauseGate,
                    watchdog,
                    this::stopRefused);
            rollback.add(made, RaftCluster::close);
            of.governBy(made);
            return made;
        } catch (IOException e) {
            throw new StartException(e);
        }
    }

    private RaftForm raftForm(GroupParts parts) {
        CommitRules rules = new ConfiguredCommits(config);
        if (!isSharded()) {
            ReplicatedForm form = new ReplicatedForm(
                    parts, stats, scripts, rules, ReplicatedForm.optionsFor(config.get(Config.COMMIT_MODE)));
            form.observe(feed::append);
            return form;
        }
        ClusterService of = requireNonNull(cluster);
        return new ShardedForm(
                parts,
                of.self().id(),
                of.replication().states(),
                ShardedForm.redirectionsOf(of),
                hooks.effects().apply(replayer::apply),
                rules,
                this::slotLeft);
    }

    private ClusterService clusterService(Databases databases) throws StartException {
        // The service gives roles to slots. Those of a replicated server have none, so it gets slots without keys.
        Databases placed = isSharded() ? databases : new Databases(runtime, 1, Slot.Role.ABSENT, databases.types());
        Journal journal = ConfiguredCommits.usesRaft(config)
                ? Journal.NONE
                : storage.aofJournal(command -> node().commands().storedKeysOf(command), history);
        NodeIdFile idFile = NodeIdFile.open(
                runtime.secureRandom(), directory.path(), config.get(Config.NODE_NAME), hooks.versions());
        return new ClusterService(
                platform.sockets(),
                platform.groups(),
                address.member(idFile.id(), runtime),
                idFile,
                placed.get(0),
                hooks.tombstoneBudget().get(),
                () -> config.get(Config.OUTPUT_LIMITS)
                        .of(OutputLimits.ClientClass.REPLICA)
                        .hardBytes(),
                command -> node().commands().storedKeysOf(command),
                hooks.effects().apply(replayer::apply),
                new ClusterMessages(broker),
                ReplicationSettings.of(runtime).with(journal, eventLoops()),
                watchdog,
                this::stopRefused,
                this::slotLeft);
    }

    /** Called, under the slot's lock, when this node no longer serves the slot. */
    private void slotLeft(Slot slot) {
        node().observers().load().left(slot);
    }

    /** Passes messages that clients publish on this node to the other nodes, and to Redis replicas. */
    private final class ClusterRelay implements Relay {
        @Override
        public void publish(byte[] channel, byte[] message) {
            feed.append("PUBLISH", channel, message);
            if (cluster != null) {
                cluster.replication().publish(channel, message);
            }
        }

        @Override
        public void publishShard(int slot, byte[] channel, byte[] message) {
            feed.append("SPUBLISH", channel, message);
            if (cluster != null) {
                cluster.publishToShard(slot, channel, message);
            }
        }
    }

    /** By default, one core is left to replication, the disk and the garbage collector. */
    private int eventLoops() {
        int loops = config.get(Config.IO_THREADS);
        return loops > 0 ? loops : Math.max(1, runtime.processors() - 1);
    }

    private ListenerSettings listenerSettings() {
        return new ListenerSettings(
                addresses.all(),
                config.get(Config.PORT),
                config.get(Config.TCP_BACKLOG),
                config.get(Config.MAX_CLIENTS),
                eventLoops(),
                (int) (long) config.get(Config.MAX_BULK_BYTES),
                config.get(Config.MAX_QUERY_BYTES),
                config.get(Config.TCP_KEEPALIVE));
    }
}
