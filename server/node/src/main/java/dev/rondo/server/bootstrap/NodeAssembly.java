package dev.rondo.server.bootstrap;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.Users;
import dev.rondo.server.backup.node.BackupSchedule;
import dev.rondo.server.backup.node.BackupTarget;
import dev.rondo.server.backup.node.SnapshotSessions;
import dev.rondo.server.bootstrap.directives.BindAddresses;
import dev.rondo.server.bootstrap.process.GcPacing;
import dev.rondo.server.bootstrap.process.HeapTrimmer;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.console.Console;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.engine.ClientService;
import dev.rondo.server.engine.ConfiguredTls;
import dev.rondo.server.engine.ConfiguredUsers;
import dev.rondo.server.engine.EngineCommands;
import dev.rondo.server.engine.Housekeeping;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.node.NodeMetrics;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.persistence.SnapshotCommands;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.psync.ReplicaOf;
import dev.rondo.server.psync.ReplicaOfCommands;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.generic.PieceCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
    private final ClientService service;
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
        NodeParts parts = core.engine.newParts(
                tls::outgoing,
                form.shared(),
                () -> stopSequence().stop(),
                () -> stopSequence().stopNow());
        ReplicaOf replicaOf = new ReplicaOf(parts, new ReplicaOfHost(), core.feed, core.folder());
        PrimaryRole primaryRole = new PrimaryRole(replicaOf, core.feed);
        ClientPorts clientPorts = form.newPorts(parts, primaryRole);
        SafetyCheck safety = form.newSafetyCheck(this::health, this::stopSequence);
        SnapshotSessions snapshots =
                new SnapshotSessions(runtime, config, core::node, core.snapshotSource, form.backupCluster());
        BackupSchedule backups = new BackupSchedule(runtime, snapshots);
        List<CommandSpec> commands = commands(parts, replicaOf, snapshots, clientPorts, safety);
        CommitMode commitMode = setup.hooks().commits().apply(form.newCommitMode());
        Node node = core.engine.newNode(commands, form.ownership(), commitMode, core.storage);

        this.service = new ClientService(
                core.engine,
                parts,
                setup.addresses().all(),
                clientPorts::newHandler,
                text -> primaryRole.writeInfo(text, 0, List.of(), false));
        this.listener = setup.rollback().add(service.listener(), Listener::close);
        tls.apply(config, listener, core.engine.housekeeping());
        clientPorts.open(listener);
        if (config.get(Config.REPLICA_PORT) > 0) {
            listener.alsoOn(config.get(Config.REPLICA_PORT), () -> new Dispatcher(node, true));
        }

        this.health =
                new Health(form, clientPorts, listener, () -> stopSequence().isClosing());
        Console console = newConsole(tls);
        Ports ports = new Ports(listener, console, newMonitoring(backups, tls, console, clientPorts, safety));
        this.startSequence = new StartSequence(form, service, ports, backups, health);
        this.stopSequence = new StopSequence(form, ports, parts.slowReplies(), backups, replicaOf);
        if (!core.databases.isSharded()) { // as in Redis, a cluster has no REPLICAOF
            core.engine.housekeeping().every(ReplicaOf.TICK_MS, replicaOf::tick);
            core.engine.housekeeping().every(ReplicaOf.TICK_MS, core.feed::tick);
        }
        core.connect(stopSequence);
    }

    private List<CommandSpec> commands(
            NodeParts parts,
            ReplicaOf replicaOf,
            SnapshotSessions snapshots,
            ClientPorts clientPorts,
            @Nullable SafetyCheck safety) {
        List<CommandFamily> families =
                BuiltIns.families(core.setup.hooks().types(), () -> config.get(Config.MAX_BULK_BYTES));
        List<CommandSpec> commands = new ArrayList<>(EngineCommands.ofData(families));
        commands.addAll(EngineCommands.ofNode(parts, families));
        commands.addAll(new SnapshotCommands(core.storage).commands());
        commands.addAll(new ReplicaOfCommands(snapshots, replicaOf, core.feed).commands());
        List<CommandSpec> ofRondo = new ArrayList<>(List.of(snapshots.subcommand()));
        ofRondo.addAll(PieceCommands.subcommands());
        clientPorts.complete(commands, ofRondo, safety);
        return commands;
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
            BackupSchedule backups,
            ConfiguredTls tls,
            @Nullable Console console,
            ClientPorts clientPorts,
            @Nullable SafetyCheck safety) {
        if (config.get(Config.METRICS_PORT) == 0) {
            return null;
        }
        List<Consumer<Metrics>> sources = new ArrayList<>();
        sources.add(
                new NodeMetrics(core.node(), core.storage, config, form::commitModeName, core.engine.watchdog())
                        ::addTo);
        sources.add(backups::addTo);
        sources.add(tls::addTo);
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

    ClientService service() {
        return service;
    }

    Health health() {
        return health;
    }

    /** See {@link NodeLifecycle#check}. */
    void checkRestart(Config next) throws StartException {
        StartChecks.run(next);
        BindAddresses.afterRestart(sockets, next, config);
        ConfiguredTls.check(next);
        BackupTarget.checkChange(core.runtime, config, next);
        next.renames().of(core.node().commands().commands());
        new ConfiguredUsers(
                        next,
                        new Users(),
                        core.node().access().rules(),
                        next.form().hasPeers())
                .load();
    }

    /** See {@link NodeLifecycle#ownJvm}. */
    void ownJvm() {
        NodeMemory memory = core.databases.memory();
        GcPacing.ofJvm(memory)
                .ifPresent(pacing -> core.engine.housekeeping().every(Housekeeping.TICK_MS, pacing::tick));
        HeapTrimmer.ofJvm(core.runtime, memory)
                .ifPresent(trimmer -> core.engine
                        .housekeeping()
                        .every(Housekeeping.TICK_MS, () -> trimmer.tick(core.runtime.nanoTime())));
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
