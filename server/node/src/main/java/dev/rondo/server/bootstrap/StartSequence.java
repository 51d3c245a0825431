package dev.rondo.server.bootstrap;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.server.backup.node.BackupSchedule;
import dev.rondo.server.bootstrap.directives.BindAddresses;
import dev.rondo.server.bootstrap.directives.ConfiguredUsers;
import dev.rondo.server.bootstrap.directives.LiveConfig;
import dev.rondo.server.cluster.table.DiskCapacity;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.StartException;
import dev.rondo.server.console.Console;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.replay.AofReplayer;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.psync.ReplicaOf;
import dev.rondo.server.scripting.LibraryAnnouncement;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of a node in order. It runs once, on the thread that opens the node. Another thread may stop the
 * node meanwhile.
 */
final class StartSequence {
    private static final Logger log = LoggerFactory.getLogger(NodeLifecycle.class);

    private final Sockets sockets;
    private final Config config;
    private final BindAddresses addresses;
    private final Node node;
    private final LiveConfig liveConfig;
    private final Listener listener;
    private final @Nullable Console console; // null without a port for it
    private final @Nullable Monitoring monitoring; // null without a port for it
    private final @Nullable ClusterJoin join; // null without a cluster
    private final Consumer<LibraryAnnouncement> libraryLog; // used only without a cluster
    private final PeriodicTasks tasks;
    private final BackupSchedule backups;
    private final Health health;

    StartSequence(
            Sockets sockets,
            Config config,
            BindAddresses addresses,
            Node node,
            LiveConfig liveConfig,
            Ports ports,
            @Nullable ClusterJoin join,
            Consumer<LibraryAnnouncement> libraryLog,
            PeriodicTasks tasks,
            BackupSchedule backups,
            Health health) {
        this.sockets = sockets;
        this.config = config;
        this.addresses = addresses;
        this.node = node;
        this.liveConfig = liveConfig;
        this.listener = ports.listener();
        this.console = ports.console();
        this.monitoring = ports.monitoring();
        this.join = join;
        this.libraryLog = libraryLog;
        this.tasks = tasks;
        this.backups = backups;
        this.health = health;
    }

    /**
     * Joins the cluster and starts to listen. The node opens its port when it gets its place in the cluster, before
     * other nodes redirect clients to it. It does not open the port earlier, so that no client connects to a node that
     * can't serve.
     */
    void run() throws StartException {
        ConfiguredUsers users =
                new ConfiguredUsers(config, node.access().users(), node.access().rules());
        users.load();
        if (join != null) {
            join.state().open(node, users);
            if (config.get(Config.APPEND_ONLY)) { // the first report decides how far this node is filled
                DiskCapacity disk = join.cluster().diskCapacity();
                disk.measureNow(config.dir(), node.databases().memory());
            }
        }
        liveConfig.start();
        listener.rename(node.commands().renamed());
        BindAddresses.unixSocket(config).ifPresent(listener::alsoOn);
        try {
            if (monitoring != null) {
                monitoring.open(addresses.all(), config.get(Config.METRICS_PORT));
            }
            CompletableFuture<Void> bound = new CompletableFuture<>();
            if (join != null) {
                join.run(config, node, () -> bind(bound));
            } else {
                bind(bound);
            }
            node.runtime().join(bound);
            if (join == null) {
                load();
            }
            if (health.isClosing()) {
                throw new StartException("stopped while it started");
            }
            node.storage().isReady();
            listener.serve();
            if (join != null) {
                join.markStarted();
            }
            if (console != null) {
                console.open(config.get(Config.CONSOLE_PORT));
            }
        } catch (CompletionException e) {
            throw new StartException(requireNonNullElse(e.getCause(), e));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while joining the cluster", e);
        }
        tasks.start();
        backups.start();
        health.startWatching();
        log.info(
                "Ready to serve on port {} ({}, {})",
                listener.port(),
                join == null
                        ? "plain"
                        : (config.form() == Form.SHARDED ? "cluster node " : "replicated, node ")
                                + join.cluster().self().id().hex(),
                sockets.multiplexer());
    }

    private void bind(CompletableFuture<Void> bound) {
        try {
            listener.bind();
            bound.complete(null);
        } catch (IOException | RuntimeException e) {
            bound.completeExceptionally(e);
        }
    }

    /** Loads what is on disk. Meanwhile, clients learn that they have to wait. */
    private void load() throws StartException {
        Storage storage = node.storage();
        if (storage.hasFiles()) {
            listener.serve();
        }
        AofReplayer logReplayer = new AofReplayer(node);
        storage.load(logReplayer, node.clock().nowMs());
        if (logReplayer.failed() > 0) {
            log.warn("{} commands of the append-only log have failed", logReplayer.failed());
        }
        node.scripts().functions().announceTo(libraryLog);
        config.whenChanged(storage::follow);
        ReplicaOf.beginAsConfigured(config, node.databases());
    }
}
