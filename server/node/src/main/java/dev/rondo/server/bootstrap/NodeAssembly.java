package dev.rondo.server.bootstrap;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.Users;
import dev.rondo.server.backup.node.BackupSchedule;
import dev.rondo.server.backup.node.SnapshotSessions;
import dev.rondo.server.bootstrap.directives.BindAddresses;
import dev.rondo.server.bootstrap.directives.ConfiguredTls;
import dev.rondo.server.bootstrap.directives.ConfiguredUsers;
import dev.rondo.server.bootstrap.directives.LiveConfig;
import dev.rondo.server.bootstrap.process.GcPacing;
import dev.rondo.server.bootstrap.process.HeapTrimmer;
import dev.rondo.server.client.Clients;
import dev.rondo.server.client.SlowReplyExecutor;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.ErrorStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.command.admin.ReplicaOfCommands;
import dev.rondo.server.command.connection.NodeTracking;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.console.Console;
import dev.rondo.server.dispatch.AccessControl;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.MemoryStats;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.observer.Observers;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.memory.EffectCarrier;
import dev.rondo.server.metrics.Info;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.node.NodeInfo;
import dev.rondo.server.metrics.node.NodeMetrics;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.ListenerSettings;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.psync.ReplicaOf;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.generic.PieceCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts commands, clients and ports on top of a {@link NodeForm}. {@link StartSequence} starts the parts, and
 * {@link StopSequence} stops them.
 */
final class NodeAssembly {
    private final NodeForm form;
    private final CoreParts core;
    private final Config config;
    private final Sockets sockets;
    private final Listener listener;
    private final Health health;
    private final PeriodicTasks tasks;
    private final StartSequence startSequence;
    private final StopSequence stopSequence;

    /** After a failure, the caller must run the rollback of the setup. */
    NodeAssembly(NodeSetup setup) throws StartException {
        this.form = NodeForm.assemble(setup);
        this.core = form.core();
        this.config = setup.config();
        this.sockets = setup.platform().sockets();
        NodeRuntime runtime = core.runtime;

        ConfiguredTls tls = new ConfiguredTls(runtime);
        NodeParts parts = nodeParts(tls);
        ReplicaOf replicaOf = new ReplicaOf(parts, new ReplicaOfHost(), core.feed, core.folder());
        PrimaryRole primaryRole = new PrimaryRole(replicaOf, core.feed);
        ClientPorts clientPorts = form.newPorts(parts, primaryRole);
        SafetyCheck safety = form.newSafetyCheck(this::health, this::stopSequence);
        SnapshotSessions snapshots =
                new SnapshotSessions(runtime, config, core::node, core.snapshotSource, form.backupCluster());
        BackupSchedule backups = new BackupSchedule(runtime, snapshots);
        Node node = newNode(parts, commands(parts, replicaOf, snapshots, clientPorts, safety));
        core.connect(node);

        this.listener = new Listener(sockets, listenerSettings(), clientPorts::newHandler, parts.network());
        setup.rollback().add(listener, Listener::close);
        tls.apply(config, listener, core.housekeeping);
        NodeInfo nodeInfo = new NodeInfo(
                sockets,
                core::node,
                core.storage,
                config,
                parts.network(),
                core.broker,
                core.watchdog,
                core.runId,
                listener::port);
        nodeInfo.addTo(parts.info(), text -> primaryRole.writeInfo(text, 0, List.of(), false));
        clientPorts.open(listener);
        if (config.get(Config.REPLICA_PORT) > 0) {
            listener.alsoOn(config.get(Config.REPLICA_PORT), () -> new Dispatcher(node, true));
        }
        listener.protectWhile(() -> config.get(Config.PROTECTED_MODE)
                && node.access().users().defaultAccount().user().needsNoPassword());

        this.health =
                new Health(form, clientPorts, listener, () -> stopSequence().isClosing());
        Console console = newConsole(tls);
        Ports ports = new Ports(listener, console, newMonitoring(backups, console, clientPorts, safety));
        LiveConfig liveConfig = new LiveConfig(
                config,
                listener,
                this::listenerSettings,
                node.clients(),
                core.databases,
                node.events(),
                node.observers());
        this.tasks = new PeriodicTasks(
                node, core.storage, config, core.housekeeping, core.heap, nodeInfo, liveConfig, parts.activeExpiry());
        this.startSequence = new StartSequence(form, liveConfig, ports, tasks, backups, health);
        this.stopSequence = new StopSequence(form, ports, parts.slowReplies(), backups, replicaOf);
        config.whenChanged(() -> MemoryStats.measure(node)); // compares a new limit with the present use
        if (!core.databases.isSharded()) { // as in Redis, a cluster has no REPLICAOF
            core.housekeeping.every(ReplicaOf.TICK_MS, replicaOf::tick);
            core.housekeeping.every(ReplicaOf.TICK_MS, core.feed::tick);
        }
        core.connect(stopSequence);
    }

    private NodeParts nodeParts(ConfiguredTls tls) {
        return new NodeParts(
                sockets,
                core::node,
                config,
                new Info(),
                new NetworkStats(),
                tls::outgoing,
                core.broker,
                new NodeTracking(core::node, core.housekeeping),
                core.housekeeping,
                new SlowReplyExecutor(core.runtime),
                new AtomicBoolean(true),
                core.scripts,
                form.shared(),
                () -> stopSequence().stop(),
                () -> stopSequence().stopNow());
    }

    private List<CommandSpec> commands(
            NodeParts parts,
            ReplicaOf replicaOf,
            SnapshotSessions snapshots,
            ClientPorts clientPorts,
            @Nullable SafetyCheck safety) {
        List<CommandFamily> families =
                BuiltIns.families(core.setup.hooks().types(), () -> config.get(Config.MAX_BULK_BYTES));
        List<CommandSpec> commands = new ArrayList<>(Commands.ofData(families));
        commands.addAll(Commands.ofNode(parts, core.storage, families));
        commands.addAll(new ReplicaOfCommands(snapshots, replicaOf, core.feed).commands());
        List<CommandSpec> ofRondo = new ArrayList<>(List.of(snapshots.subcommand()));
        ofRondo.addAll(PieceCommands.subcommands());
        clientPorts.complete(commands, ofRondo, safety);
        return commands;
    }

    private Node newNode(NodeParts parts, List<CommandSpec> commands) throws StartException {
        Databases databases = core.databases;
        CommitMode commitMode = core.setup.hooks().commits().apply(form.newCommitMode());
        databases.maxRequestBytes(commitMode.maxRequestBytes());
        if (commitMode.maxRequestBytes() != Long.MAX_VALUE) {
            databases.memory().limits().carrier(EffectCarrier.RAFT_LOG);
        } else if (databases.isSharded()) {
            databases.memory().limits().carrier(EffectCarrier.STREAM);
        }
        CommandTable table = new CommandTable(commands, config.renames().of(commands));
        Users users = new Users();
        AccessControl access = new AccessControl(users, table, config);
        Clients clients = new Clients(core.runtime, core.clock, users);
        clients.whenOpened(access::logInByCertificate);
        return new Node(
                core.runtime,
                table,
                databases,
                form.ownership(),
                commitMode,
                access,
                clients,
                new KeyspaceEvents(core.broker),
                new Observers(core.runtime, core.clock),
                core.pauseGate,
                core.stats,
                new ErrorStats(),
                core.clock,
                core.scripts,
                parts.network(),
                core.storage);
    }

    private ListenerSettings listenerSettings() {
        return new ListenerSettings(
                core.setup.addresses().all(),
                config.get(Config.PORT),
                config.get(Config.TCP_BACKLOG),
                config.get(Config.MAX_CLIENTS),
                core.eventLoops(),
                (int) (long) config.get(Config.MAX_BULK_BYTES),
                config.get(Config.MAX_QUERY_BYTES),
                config.get(Config.TCP_KEEPALIVE));
    }

    /** Returns null if the console has no port. */
    private @Nullable Console newConsole(ConfiguredTls tls) {
        if (config.get(Config.CONSOLE_PORT) == 0) {
            return null;
        }
        ConsoleNodes nodes =
                new ConsoleNodes(form.cluster(), tls, core.setup.addresses().forLocalClients(), config);
        return core.setup
                .rollback()
                .add(new Console(sockets, nodes, core.node().access().users(), core.commands()), Console::close);
    }

    /** Returns null if the metrics have no port. */
    private @Nullable Monitoring newMonitoring(
            BackupSchedule backups, @Nullable Console console, ClientPorts clientPorts, @Nullable SafetyCheck safety) {
        if (config.get(Config.METRICS_PORT) == 0) {
            return null;
        }
        List<Consumer<Metrics>> sources = new ArrayList<>();
        sources.add(new NodeMetrics(core.node(), core.storage, config, form::commitModeName, core.watchdog)::addTo);
        sources.add(backups::addTo);
        sources.add(form::addTo);
        sources.add(metrics -> clientPorts.addTo(metrics, listener));
        if (console != null) {
            sources.add(console::addTo);
        }
        return core.setup.rollback().add(new Monitoring(sockets, sources, health, safety), Monitoring::close);
    }

    NodeForm form() {
        return form;
    }

    StartSequence startSequence() {
        return startSequence;
    }

    StopSequence stopSequence() {
        return stopSequence;
    }

    PeriodicTasks tasks() {
        return tasks;
    }

    Health health() {
        return health;
    }

    /** See {@link NodeLifecycle#check}. */
    void checkRestart(Config next) throws StartException {
        StartChecks.run(next);
        BindAddresses.afterRestart(sockets, next, config);
        ConfiguredTls.check(next);
        next.renames().of(core.node().commands().commands());
        new ConfiguredUsers(next, new Users(), core.node().access().rules()).load();
    }

    /** See {@link NodeLifecycle#ownJvm}. */
    void ownJvm() {
        NodeMemory memory = core.databases.memory();
        GcPacing.ofJvm(memory).ifPresent(pacing -> core.housekeeping.every(PeriodicTasks.TICK_MS, pacing::tick));
        HeapTrimmer.ofJvm(core.runtime, memory)
                .ifPresent(trimmer ->
                        core.housekeeping.every(PeriodicTasks.TICK_MS, () -> trimmer.tick(core.runtime.nanoTime())));
    }

    int port() {
        return listener.port();
    }

    private final class ReplicaOfHost implements ReplicaOf.Host {
        @Override
        public long term() {
            return core.storage.isLoading() ? 0 : core.primacy().term();
        }

        @Override
        public boolean replicatesSource() {
            return core.primacy().replicatesSource();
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
}
