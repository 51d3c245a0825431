package dev.rondo.server;

import dev.rondo.membership.SlotTable;
import dev.rondo.server.cluster.ClusterCommands;
import dev.rondo.server.cluster.ClusterInfo;
import dev.rondo.server.cluster.ClusterMetrics;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.Departure;
import dev.rondo.server.cluster.Readiness;
import dev.rondo.server.cluster.ReplicationCommands;
import dev.rondo.server.cluster.RondoCommands;
import dev.rondo.server.command.Clients;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.OutputLimits;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.ClusterClock;
import dev.rondo.server.consensus.RaftCluster;
import dev.rondo.server.console.Console;
import dev.rondo.server.disk.LoadException;
import dev.rondo.server.disk.SnapshotSource;
import dev.rondo.server.disk.Storage;
import dev.rondo.server.dispatch.AccessControl;
import dev.rondo.server.dispatch.ClientEvictor;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Evictor;
import dev.rondo.server.dispatch.ExpiredKeys;
import dev.rondo.server.dispatch.LogReplayer;
import dev.rondo.server.dispatch.MemoryFigures;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.Observers;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Replayer;
import dev.rondo.server.dispatch.ScriptLanes;
import dev.rondo.server.gateway.Gateway;
import dev.rondo.server.info.NodeInfo;
import dev.rondo.server.info.NodeMetrics;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Expirer;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.ListenerSettings;
import dev.rondo.server.net.Lull;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.process.DataDirectory;
import dev.rondo.server.process.HeapMeter;
import dev.rondo.server.process.Housekeeping;
import dev.rondo.server.process.KnownPeers;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.KeyspaceEvents;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.ReplicationSettings;
import dev.rondo.server.replication.SpareTimeRate;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.script.FunctionLibrary;
import dev.rondo.server.script.LibraryNews;
import dev.rondo.server.script.ScriptException;
import dev.rondo.server.security.Users;
import dev.rondo.server.settings.BindAddresses;
import dev.rondo.server.settings.ClusterAddress;
import dev.rondo.server.settings.ClusterDirectives;
import dev.rondo.server.settings.ConfiguredCommits;
import dev.rondo.server.settings.ConfiguredTls;
import dev.rondo.server.settings.ConfiguredUsers;
import dev.rondo.server.settings.LiveConfig;
import dev.rondo.server.stats.CommandStats;
import dev.rondo.server.stats.ErrorStats;
import dev.rondo.server.stats.Guard;
import dev.rondo.server.stats.Info;
import dev.rondo.server.stats.Metrics;
import dev.rondo.server.stats.Watchdog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running node. Several nodes can run in one JVM, because they share no static state.
 *
 * <pre>{@code
 * try (RondoServer server = RondoServer.builder().set("maxmemory", "100mb").start()) {
 *     connect("127.0.0.1", server.port());
 * }
 * }</pre>
 *
 * <p>The class is long because it creates all parts of a node, connects them, and stops them in order.
 */
public final class RondoServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RondoServer.class);
    private static final int MAX_COMMANDS = 1024;
    private static final long DRAIN_TIMEOUT_MS = 5_000;
    private static final long MS_PER_S = 1000;
    private static final int TICK_MS = 100;
    private static final int IDLE_CHECK_MS = 1000;
    /** Maximum duration of one round of background eviction. */
    private static final long EVICTION_NS = TimeUnit.MILLISECONDS.toNanos(25);

    /** Begins the names of event loops. */
    private static final String EVENT_LOOP = "event loop ";

    private final long startNs;
    private final Config config;
    private final BindAddresses addresses;
    private final ClusterAddress address;
    private final DataDirectory directory;
    private final Seams seams;
    private final Clock clock;
    private final CommandStats stats = new CommandStats(MAX_COMMANDS);
    private final AtomicReference<Node> node = new AtomicReference<>();
    private final Housekeeping housekeeping = new Housekeeping();
    private final HeapMeter heap;
    private final Watchdog watchdog = new Watchdog();
    private final PauseGate pauseGate = new PauseGate();
    private final AtomicBoolean activeExpiry = new AtomicBoolean(true);
    private final Broker broker = new Broker(new ClusterRelay());
    private final KeyspaceEvents events = new KeyspaceEvents(broker);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean closing = new AtomicBoolean();
    private final @Nullable ClusterService cluster;
    private final @Nullable RaftCluster raft; // null in the other commit modes
    private final @Nullable Departure departure; // null without slots to hand over
    private final @Nullable Gateway gateway;
    private final ScriptLanes scripts;
    private final Replayer replayer;
    private final SlotHistory history = new ClusterHistory();
    private final Storage storage;
    private final Listener listener;
    private final NodeInfo nodeInfo;
    private final LiveConfig liveConfig;
    private final @Nullable Console console; // null without a port for it
    private final @Nullable Monitoring monitoring; // null without a port for it
    private volatile Runnable afterwards = () -> {};
    private volatile boolean isServing;
    private volatile int exitCode;
    private volatile @Nullable String stopReason; // null unless the node has stopped by itself

    private RondoServer(Config config, BindAddresses addresses, DataDirectory directory, Seams seams, long startNs)
            throws StartException {
        this.startNs = startNs;
        this.config = config;
        this.addresses = addresses;
        this.address = new ClusterAddress(config, addresses);
        this.directory = directory;
        this.seams = seams;
        ClusterClock ofRaft =
                ConfiguredCommits.isRaft(config) ? new ClusterClock(seams.clock(), System::nanoTime) : null;
        this.clock = ofRaft == null ? seams.clock() : ofRaft;
        Observers observers = new Observers(clock);
        boolean clustered = config.get(Config.CLUSTER_ENABLED);
        Databases databases =
                new Databases(config.get(Config.DATABASES), clustered ? Slot.Role.ABSENT : Slot.Role.PRIMARY);
        databases.tracking().messenger(task -> housekeeping.after(0, task));
        this.heap = new HeapMeter(databases.memory());
        this.replayer = new Replayer(databases, () -> node.get().commands(), stats);
        this.storage = new Storage(config, directory.path(), databases, new SnapshotNeeds(), this::holdBack);
        this.cluster = clustered ? clusterService(databases) : null;
        this.raft = cluster == null || ofRaft == null ? null : raftCluster(cluster, databases, ofRaft);
        this.departure = cluster == null || raft != null ? null : new Departure(cluster, databases.get(0));
        Users users = new Users();
        Clients clients = new Clients(clock, users);
        this.scripts = new ScriptLanes(node::get, clustered, () -> config.get(Config.BUSY_REPLY_THRESHOLD_MS));
        NetworkStats network = new NetworkStats();
        Info info = new Info();
        ConfiguredTls tls = new ConfiguredTls();
        NodeParts parts = new NodeParts(
                node::get,
                config,
                info,
                network,
                tls::outgoing,
                broker,
                housekeeping,
                activeExpiry,
                scripts,
                this::stop,
                this::stopNow);
        this.gateway = cluster == null ? null : new Gateway(new GatewayTopology(cluster, tls), parts);
        CommitMode commitMode = seams.commits().apply(commitMode());
        CommandTable table = new CommandTable(commands(parts));
        AccessControl access = new AccessControl(users, table, config);
        node.set(new Node(
                table,
                databases,
                cluster == null ? Ownership.ALL_SLOTS : cluster.ownership(),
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
                network,
                storage));
        this.listener = new Listener(listenerSettings(), () -> new Dispatcher(node.get()), network);
        tls.apply(config, listener);
        this.nodeInfo = new NodeInfo(node::get, config, network, broker, watchdog, listener::port);
        nodeInfo.addTo(info);
        if (cluster != null) {
            connect(cluster, info);
        }
        if (gateway != null) {
            open(gateway, info);
        }
        if (config.get(Config.REPLICA_PORT) > 0) {
            listener.alsoOn(config.get(Config.REPLICA_PORT), () -> new Dispatcher(node.get(), true));
        }
        this.liveConfig =
                new LiveConfig(config, listener, this::listenerSettings, clients, databases, events, observers);
        this.console = config.get(Config.CONSOLE_PORT) == 0
                ? null
                : new Console(
                        new ConsoleNodes(cluster, gateway, tls, addresses.forLocalClients(), config), users, table);
        this.monitoring = config.get(Config.METRICS_PORT) == 0
                ? null
                : new Monitoring(metrics(), this::stalledLoops, this::obstacle);
        config.whenChanged(() -> MemoryFigures.measure(node.get())); // compares a new limit with the present use
        listener.protectWhile(() -> config.get(Config.PROTECTED_MODE)
                && users.defaultAccount().user().needsNoPassword());
    }

    /** The parts that have metrics. */
    private List<Consumer<Metrics>> metrics() {
        List<Consumer<Metrics>> parts = new ArrayList<>();
        parts.add(new NodeMetrics(node.get(), config, watchdog)::addTo);
        if (cluster != null) {
            parts.add(new ClusterMetrics(
                    cluster,
                    node.get().databases().get(0),
                    node.get().commitMode().figures())::addTo);
        }
        if (raft != null) {
            parts.add(raft::addTo);
        }
        if (console != null) {
            parts.add(console::addTo);
        }
        return parts;
    }

    private List<String> stalledLoops() {
        return watchdog.stalled().stream()
                .filter(name -> name.startsWith(EVENT_LOOP))
                .toList();
    }

    /** Why clients and upgrades should wait for this node, as a sentence; null if they need not. */
    @Nullable String obstacle() {
        if (closing.get()) {
            return "The node is stopping.";
        }
        if (!isServing) {
            return "The node is starting: it loads its data" + (cluster == null ? "." : " or joins its cluster.");
        }
        if (raft != null) {
            return raft.obstacle();
        }
        return cluster == null
                ? null
                : new Readiness(cluster, node.get().databases().get(0)).obstacle();
    }

    private List<CommandSpec> commands(NodeParts parts) {
        List<CommandSpec> commands = new ArrayList<>(Commands.ofData(() -> config.get(Config.MAX_BULK_BYTES)));
        commands.addAll(Commands.ofNode(parts));
        commands.addAll(new ClusterCommands(
                        cluster,
                        this::leave,
                        () -> node.get().observers().load().slots())
                .commands());
        commands.addAll(
                new RondoCommands(cluster, config, gateway == null ? List.of() : gateway.subcommands()).commands());
        commands.addAll(new ReplicationCommands(cluster, new LocalLog(storage)).commands());
        return commands;
    }

    /** Lets in the gateways of other nodes, and opens the port of this node's own one if it has one. */
    private void open(Gateway own, Info info) {
        cluster.directMessages().whenToldByGateway(own::announced);
        int port = config.get(Config.GATEWAY_PORT);
        if (port > 0) {
            listener.alsoOn(port, own::newHandler);
            own.addTo(info);
        }
    }

    /** Connects the parts that only a cluster has with the other parts. */
    private void connect(ClusterService of, Info info) {
        of.whenAskedToLeave(this::leave);
        Clients clients = node.get().clients();
        of.announceMovesTo(clients::isAnyoneHearingMoves, clients::announceMove, clock);
        of.whenSettingsChange(new ClusterDirectives(config, of::change)::follow);
        scripts.functions().announceTo(news -> {
            of.replication().publish(ClusterMessages.library(news));
            logLibrary(news, news.version());
        });
        of.replication().limitCopies(new SpareTimeRate(() -> config.get(Config.COPY_RATE), of::urgentForNs, newLull()));
        new ClusterInfo(
                        of,
                        node.get().databases().get(0),
                        () -> departure != null && departure.isUnderWay(),
                        () -> config.get(Config.COMMIT_MODE),
                        node.get().commitMode().figures())
                .addTo(info);
        if (raft != null) {
            raft.addTo(info);
        }
    }

    /** Configures a node that runs inside this JVM. */
    public static RondoServerBuilder builder() {
        return new RondoServerBuilder();
    }

    /**
     * Starts a node. Returns when it serves clients.
     *
     * @throws StartException with a sentence that says why the node can't start
     */
    public static RondoServer start(Config config) throws StartException {
        return start(config, Seams.NONE);
    }

    /** Lets this node set options of the JVM. Must be called only if nothing else uses the JVM. */
    void ownJvm() {
        heap.steerHeap(newLull());
    }

    private Lull newLull() {
        return new Lull(() -> node.get().network().reads.sum() + stats.sum(shard -> shard.processed), System::nanoTime);
    }

    static RondoServer start(Config config, Seams seams) throws StartException {
        RondoServer server = prepare(config, seams, System.nanoTime());
        server.open();
        return server;
    }

    /**
     * Creates a node, which serves clients after {@link #open}. The node can be closed at any time.
     *
     * @param startNs {@link System#nanoTime} when the start began
     */
    static RondoServer prepare(Config config, Seams seams, long startNs) throws StartException {
        StartChecks.run(config);
        BindAddresses addresses = BindAddresses.of(config);
        DataDirectory directory = DataDirectory.open(Path.of(config.get(Config.DIR)));
        try {
            return new RondoServer(config, addresses, directory, seams, startNs);
        } catch (StartException | RuntimeException | Error e) {
            release(directory);
            throw e;
        }
    }

    private static void release(DataDirectory directory) {
        try {
            directory.close();
        } catch (IOException e) {
            log.warn("Releasing the data folder failed", e);
        }
    }

    /** Joins the cluster and serves clients. Closes the node if this fails. */
    void open() throws StartException {
        try {
            joinAndListen();
        } catch (StartException | RuntimeException | Error e) {
            exitCode = closing.get() ? exitCode : 1;
            close();
            String reason = stopReason;
            if (reason != null) {
                throw new StartException(reason, e);
            }
            throw e;
        }
    }

    /**
     * Joins the cluster and starts to listen. The node opens its port when it gets its place in the cluster, before
     * other nodes redirect clients to it. It does not open the port earlier, so that no client connects to a node that
     * can't serve.
     */
    private void joinAndListen() throws StartException {
        new ConfiguredUsers(config, node.get().access()).load();
        liveConfig.start();
        try {
            if (monitoring != null) {
                monitoring.open(addresses.all(), config.get(Config.METRICS_PORT));
            }
            CompletableFuture<Void> bound = new CompletableFuture<>();
            if (cluster != null) {
                cluster.whenTakenIn(() -> bind(bound));
                KnownPeers peers = KnownPeers.load(directory);
                if (raft == null) {
                    loadSlots(cluster);
                } else {
                    raft.libraries()
                            .open(scripts.functions()::news, scripts.libraryChanges()::follow)
                            .forEach(scripts.libraryChanges()::restore);
                }
                cluster.join(address.bus(peers, node.get().access().users(), startNs), seams.tables());
                cluster.reportPeers(peers::met);
                if (raft != null) {
                    raft.start();
                }
            } else {
                bind(bound);
            }
            bound.join();
            if (cluster == null) {
                load();
            }
            if (closing.get()) {
                throw new StartException("stopped while it started");
            }
            storage.isReady();
            listener.serve();
            if (console != null) {
                console.open(config.get(Config.CONSOLE_PORT));
            }
        } catch (CompletionException e) {
            throw new StartException(e.getCause().getMessage(), e);
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while joining the cluster", e);
        }
        heap.start();
        startTasks();
        watchThreads();
        isServing = true;
        log.info(
                "Ready to serve on port {} ({}, {})",
                listener.port(),
                cluster == null
                        ? "plain"
                        : "cluster node " + cluster.self().id().hex(),
                Listener.multiplexer());
    }

    /** Loads what is on disk. Meanwhile, clients learn that they have to wait. */
    private void load() throws StartException {
        if (storage.hasFiles()) {
            listener.serve();
        }
        LogReplayer logReplayer = new LogReplayer(node.get());
        storage.load(logReplayer, clock.nowMs());
        if (logReplayer.failed() > 0) {
            log.warn("{} commands of the append-only log have failed", logReplayer.failed());
        }
        scripts.functions().announceTo(news -> logLibrary(news, 0));
        config.whenChanged(storage::follow);
    }

    /** Loads what a cluster node has on disk, before it tells the other nodes what it has. */
    private void loadSlots(ClusterService of) throws StartException {
        storage.load(new LoadedSlots(), history, clock.nowMs());
        config.whenChanged(storage::follow);
        of.keepTables(directory.path(), new LoggedSlots(storage.appendLog()));
    }

    /** Takes what a cluster node has on disk besides the keys of a snapshot. */
    private final class LoadedSlots implements Storage.SlotReplay {
        @Override
        public boolean apply(Slot slot, long version, long nowMs, byte[][] command) {
            return replayer.apply(slot, version, nowMs, command);
        }

        @Override
        public void library(String name, long version, byte[] code) {
            scripts.libraryChanges().restore(new LibraryNews(name, version, code, true));
        }

        @Override
        public String libraryName(byte[] code) throws LoadException {
            try {
                return FunctionLibrary.nameOf(code);
            } catch (ScriptException e) {
                throw new LoadException("a function library without a name");
            }
        }
    }

    /** Appends a change of a function library to the log, in a cluster with its version. */
    private void logLibrary(LibraryNews news, long version) {
        storage.appendLog().library(Ascii.bytes(news.name()), version, news.isDeletion() ? null : news.code());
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

        private Replication replication() {
            return Objects.requireNonNull(cluster).replication();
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

    /** What snapshots need of this node. */
    private final class SnapshotNeeds implements SnapshotSource {
        @Override
        public void betweenScripts(Runnable action) throws InterruptedException {
            scripts.betweenScripts(action);
        }

        @Override
        public List<byte[]> libraries() {
            return scripts.functions().all().stream().map(FunctionLibrary::code).toList();
        }

        @Override
        public @Nullable SlotHistory history() {
            return cluster == null ? null : history;
        }

        @Override
        public String libraryVersions(List<byte[]> libraries) {
            return scripts.functions().news().stream()
                    .filter(news ->
                            news.isDeletion() || libraries.stream().anyMatch(code -> Arrays.equals(code, news.code())))
                    .map(news -> news.version() + " " + news.name() + "\n")
                    .collect(Collectors.joining());
        }

        @Override
        public long changes() {
            return stats.sum(shard -> shard.changes);
        }

        @Override
        public long requests() {
            return stats.sum(shard -> shard.processed);
        }

        @Override
        public long nowMs() {
            return clock.nowMs();
        }
    }

    /** Starts the periodic tasks. */
    private void startTasks() {
        Node parts = node.get();
        Evictor evictor = new Evictor(parts);
        ClientEvictor clientEvictor = new ClientEvictor(parts, config);
        housekeeping.every(TICK_MS, () -> {
            pauseGate.tick(clock.nowMs());
            MemoryFigures.measure(parts);
            heap.tick();
            clientEvictor.run();
            evictor.makeRoom(EVICTION_NS);
            scripts.tick();
            storage.tick();
            parts.databases().tracking().shrink(parts.databases());
            nodeInfo.sample();
        });
        if (raft != null) {
            housekeeping.every(IDLE_CHECK_MS, raft.libraries()::keep); // changes of other nodes
        }
        scheduleExpiry(new Expirer(parts.databases(), clock::nowMs, new ExpiredKeys(parts)));
        housekeeping.every(IDLE_CHECK_MS, () -> liveConfig.checkClients(clock.nowMs()));
    }

    /** Schedules active expiry. It runs hz times a second, and takes at most a quarter of the time. */
    private void scheduleExpiry(Expirer expirer) {
        long periodMs = 1000 / config.get(Config.HZ);
        housekeeping.after(periodMs, () -> {
            try {
                if (activeExpiry.get()) {
                    long budgetNs = TimeUnit.MILLISECONDS.toNanos(periodMs) / 4;
                    long beganNs = System.nanoTime();
                    expirer.run(budgetNs);
                    nodeInfo.expired(System.nanoTime() - beganNs, budgetNs);
                }
            } finally {
                scheduleExpiry(expirer);
            }
        });
    }

    private void watchThreads() {
        List<Executor> loops = listener.executors();
        for (int i = 0; i < loops.size(); i++) {
            watchdog.watch(EVENT_LOOP + i, loops.get(i));
        }
        watchdog.watch("housekeeping", task -> housekeeping.after(0, task));
        if (cluster != null) {
            cluster.watch(watchdog);
        }
        watchdog.start();
    }

    private void bind(CompletableFuture<Void> bound) {
        try {
            listener.bind();
            bound.complete(null);
        } catch (IOException | RuntimeException e) {
            bound.completeExceptionally(e);
        }
    }

    /** The commit mode, which follows the configuration. */
    private CommitMode commitMode() {
        CommitRules rules = new ConfiguredCommits(config);
        if (cluster == null) {
            return storage.commits(rules);
        }
        if (raft != null) {
            return raft.commitMode();
        }
        return storage.commits(cluster.replication().replicaMode(rules));
    }

    private RaftCluster raftCluster(ClusterService of, Databases databases, ClusterClock time) throws StartException {
        try {
            RaftCluster made = new RaftCluster(
                    of,
                    databases,
                    seams.effects().apply(replayer::apply),
                    new ConfiguredCommits(config),
                    time,
                    directory.path(),
                    address.otherSeeds(),
                    this::slotLeft,
                    this::holdBack,
                    this::stopRefused);
            of.governBy(made);
            return made;
        } catch (IOException e) {
            throw new StartException(e.getMessage(), e);
        }
    }

    private ClusterService clusterService(Databases databases) throws StartException {
        Journal journal = ConfiguredCommits.isRaft(config)
                ? Journal.NONE
                : storage.slotLog(command -> node.get().commands().keysOf(command), history);
        return new ClusterService(
                address.member(directory),
                databases.get(0),
                seams.tombstoneBudget().get(),
                () -> config.get(Config.OUTPUT_LIMITS)
                        .of(OutputLimits.ClientClass.REPLICA)
                        .hardBytes(),
                command -> node.get().commands().keysOf(command),
                seams.effects().apply(replayer::apply),
                new ClusterMessages(broker, () -> scripts, news -> logLibrary(news, news.version())),
                ReplicationSettings.DEFAULT.with(journal, eventLoops()),
                this::stopRefused,
                this::slotLeft);
    }

    /** Called, under the slot's lock, when this node no longer serves the slot. */
    private void slotLeft(Slot slot) {
        broker.dropShardSubscribers(slot.index());
        node.get().observers().load().left(slot);
    }

    /** Passes messages that clients publish on this node to the other nodes. */
    private final class ClusterRelay implements Relay {
        @Override
        public void publish(byte[] channel, byte[] message) {
            if (cluster != null) {
                cluster.replication().publish(channel, message);
            }
        }

        @Override
        public void publishShard(int slot, byte[] channel, byte[] message) {
            if (cluster != null) {
                cluster.publishToShard(slot, channel, message);
            }
        }
    }

    private int eventLoops() {
        int loops = config.get(Config.IO_THREADS);
        return loops > 0 ? loops : Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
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

    /** The port that clients without TLS connect to. If there is none, the port with TLS. */
    public int port() {
        return listener.port();
    }

    /** Whether the node serves clients and was not told to stop. */
    boolean isRunning() {
        return isServing && !closing.get();
    }

    /** The slot table that this node follows; null without a cluster. */
    @Nullable SlotTable table() {
        return cluster == null ? null : cluster.table();
    }

    /** Sets an action that runs when the node has stopped and released its data folder. */
    void whenStopped(Runnable action) {
        afterwards = action;
    }

    private void stopRefused(String sentence) {
        stopReason = sentence;
        exitCode = 1;
        stop();
    }

    /** Stops the node on a new thread, because the stop may wait for the thread of the caller. */
    private void stop() {
        new Thread(this::close, "stop").start();
    }

    /** Like {@link #stop}, for a node that will not return. With Raft, other nodes first take its places. */
    private void leave() {
        Runnable leave = () -> {
            if (raft != null) {
                end(() -> raft.retire(Duration.ofSeconds(config.get(Config.LEAVE_TIMEOUT))));
            }
            close();
        };
        new Thread(leave, "leave").start();
    }

    /** Like {@link #stop}, but does not hand over the node's slots, and ends a handover that has already begun. */
    private void stopNow() {
        if (departure != null) {
            departure.hurry();
        }
        stop();
    }

    /** Waits until the node has stopped and returns the exit code of its process. */
    public int awaitStop() throws InterruptedException {
        stopped.await();
        return exitCode;
    }

    /**
     * Stops the node:
     *
     * <ol>
     *   <li>It hands over its slots, for at most leave-timeout. Meanwhile, it continues to serve clients.
     *   <li>It stops serving, leaves the cluster, saves its keys if it has save points, and releases the data folder.
     * </ol>
     *
     * <p>Does nothing if the node is already closed or closing.
     */
    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        if (cluster != null) {
            cluster.stopJoining();
            scripts.hurry();
            if (raft != null) {
                end(raft::handOver);
            } else if (departure != null && exitCode == 0) {
                end(() -> departure.handOver(config.get(Config.LEAVE_TIMEOUT) * MS_PER_S));
            }
        }
        stopParts(DRAIN_TIMEOUT_MS, ClusterService::close);
    }

    /**
     * Stops the node without a handover. To clients and other nodes it looks as if its process had been killed.
     *
     * @param drainTimeoutMs how long to wait until the replicas have the last writes
     */
    void crash(long drainTimeoutMs) {
        if (closing.compareAndSet(false, true)) {
            stopParts(drainTimeoutMs, ClusterService::crash);
        }
    }

    private void stopParts(long drainTimeoutMs, Consumer<ClusterService> leave) {
        if (console != null) {
            end(console::close);
        }
        end(listener::close); // no client gets an answer from here on
        end(this::endScripts);
        if (raft != null) {
            end(raft::close);
        }
        if (cluster != null) {
            end(() -> cluster.drain(drainTimeoutMs));
            end(() -> leave.accept(cluster));
        }
        saveLast(); // only now, since other nodes have handed over slots and writes until here
        end(housekeeping::close);
        end(heap::close);
        end(watchdog::close);
        if (monitoring != null) {
            end(monitoring::close);
        }
        release(directory);
        end(afterwards);
        log.info("Stopped");
        stopped.countDown();
    }

    private void endScripts() {
        boolean saves = storage.savesAtEnd();
        if (!scripts.close(Duration.ofSeconds(saves ? config.get(Config.SHUTDOWN_TIMEOUT) : 0)) && saves) {
            storage.endWithoutSaving();
            exitCode = 1;
            log.error("No snapshot is saved, since a script has written and did not end within shutdown-timeout");
        }
    }

    private void saveLast() {
        try {
            storage.close();
        } catch (IOException | RuntimeException | Error e) {
            exitCode = 1;
            log.error("The keys could not be saved, and the changes since the last snapshot are lost", e);
        }
    }

    /** Runs one step of the stop. If the step fails, the error is logged, and the next steps run nevertheless. */
    private static void end(Runnable part) {
        Guard.run(log, "A part of the node did not end in order", part);
    }
}
