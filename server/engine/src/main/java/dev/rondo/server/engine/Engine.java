package dev.rondo.server.engine;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.CommandCatalog;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Clients;
import dev.rondo.server.client.SlowReplyExecutor;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.ErrorStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.command.admin.NodeInfo;
import dev.rondo.server.command.connection.NodeTracking;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.AccessControl;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.dispatch.SharedState;
import dev.rondo.server.dispatch.StorageState;
import dev.rondo.server.dispatch.observer.Observers;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.memory.EffectCarrier;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts that run requests on the keys of a node. They know nothing of files or of other nodes. Storage and
 * replication need the keys, and the commands need storage and replication. So one thread makes an engine in steps:
 *
 * <ol>
 *   <li>The constructor makes what needs only the keys.
 *   <li>{@link #newParts} makes what the commands use. {@link EngineCommands} has the commands.
 *   <li>{@link #newNode} takes the commands, and completes the engine.
 * </ol>
 *
 * <p>The parts are thread-safe. The caller closes the {@link #housekeeping}.
 */
public final class Engine {
    private final Sockets sockets;
    private final NodeRuntime runtime;
    private final Config config;
    private final Clock clock;
    private final Databases databases;
    private final String runId;
    private final CommandStats stats = new CommandStats(CommandCatalog.MAX_COMMANDS);
    private final PauseGate pauseGate = new PauseGate();
    private final NetworkStats network = new NetworkStats();
    private final Broker broker;
    private final Housekeeping housekeeping;
    private final Watchdog watchdog;
    private final HeapMeter heap;
    private final Scripts scripts;
    private final AtomicReference<Node> node = new AtomicReference<>();

    /** @param otherServers gets the messages that clients publish on this node */
    public Engine(Sockets sockets, Config config, Clock clock, Databases databases, Relay otherServers) {
        this.sockets = sockets;
        this.runtime = sockets.runtime();
        this.config = config;
        this.clock = clock;
        this.databases = databases;
        this.runId = NodeInfo.newRunId(runtime);
        this.broker = new Broker(otherServers);
        this.housekeeping = new Housekeeping(runtime);
        this.watchdog = new Watchdog(runtime, () -> config.get(Config.NODE_TIMEOUT_MS));
        databases.hideKeysWhile(() -> config.get(Config.HIDE_USER_DATA));
        databases.tracking().notifier(task -> housekeeping.after(0, task));
        this.heap = new HeapMeter(runtime, databases.memory());
        this.scripts = new Scripts(
                runtime, this::node, databases.isSharded(), () -> config.get(Config.BUSY_REPLY_THRESHOLD_MS));
    }

    /** Called once. {@link NodeParts} explains the parameters. */
    public NodeParts newParts(
            Supplier<@Nullable ClientTls> outgoingTls, SharedState shared, Runnable stop, Runnable stopNow) {
        return new NodeParts(
                sockets,
                this::node,
                config,
                new InfoSections(),
                network,
                outgoingTls,
                broker,
                new NodeTracking(this::node, housekeeping),
                housekeeping,
                new SlowReplyExecutor(runtime),
                new AtomicBoolean(true),
                scripts,
                shared,
                stop,
                stopNow);
    }

    /**
     * Called once. {@link Node} explains the parameters.
     *
     * @throws StartException if the configuration renames a command that does not exist
     */
    public Node newNode(List<CommandSpec> commands, Ownership ownership, CommitMode commitMode, StorageState storage)
            throws StartException {
        databases.maxRequestBytes(commitMode.maxRequestBytes());
        if (commitMode.maxRequestBytes() != Long.MAX_VALUE) {
            databases.memory().limits().carrier(EffectCarrier.RAFT_LOG);
        } else if (databases.isSharded()) {
            databases.memory().limits().carrier(EffectCarrier.STREAM);
        }
        CommandTable table = new CommandTable(commands, config.renames().of(commands));
        Users users = new Users();
        AccessControl access = new AccessControl(users, table, config);
        Clients clients = new Clients(runtime, clock, users);
        clients.whenOpened(access::logInByCertificate);
        node.set(new Node(
                runtime,
                table,
                databases,
                ownership,
                commitMode,
                access,
                clients,
                new KeyspaceEvents(broker),
                new Observers(runtime, clock),
                pauseGate,
                stats,
                new ErrorStats(),
                clock,
                scripts,
                network,
                storage));
        return node();
    }

    /** Available after {@link #newNode}. */
    public Node node() {
        return requireNonNull(node.get());
    }

    /** By default, one core is left to replication, the disk and the garbage collector. */
    public int eventLoops() {
        int loops = config.get(Config.IO_THREADS);
        return loops > 0 ? loops : Math.max(1, runtime.processors() - 1);
    }

    /** The id of this start of the node. */
    public String runId() {
        return runId;
    }

    public CommandStats stats() {
        return stats;
    }

    public PauseGate pauseGate() {
        return pauseGate;
    }

    public Broker broker() {
        return broker;
    }

    public Housekeeping housekeeping() {
        return housekeeping;
    }

    public Watchdog watchdog() {
        return watchdog;
    }

    public HeapMeter heap() {
        return heap;
    }

    public Scripts scripts() {
        return scripts;
    }
}
