package dev.rondo.server.bootstrap;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.backup.node.BackupTarget;
import dev.rondo.server.bootstrap.directives.BindAddresses;
import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.SignalOptions;
import dev.rondo.server.config.StartException;
import dev.rondo.server.migration.FolderMigration;
import dev.rondo.server.replicated.Group;
import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One node from its creation to its stop. The command line and the public API both run nodes through this class. */
public final class NodeLifecycle implements AutoCloseable {
    private final NodeAssembly parts;
    private final StartSequence startSequence;
    private final StopSequence stopSequence;

    private NodeLifecycle(NodeAssembly parts) {
        this.parts = parts;
        this.startSequence = parts.startSequence();
        this.stopSequence = parts.stopSequence();
    }

    /**
     * Starts a node. Returns when it serves clients.
     *
     * @throws StartException with a sentence that says why the node can't start
     */
    public static NodeLifecycle start(Platform platform, Config config, TestHooks hooks) throws StartException {
        NodeLifecycle node = prepare(platform, config, hooks, platform.runtime().nanoTime());
        node.open();
        return node;
    }

    /**
     * Creates a node, which serves clients after {@link #open}. The node can be closed at any time. If the creation
     * fails, nothing stays open.
     *
     * @param startNs {@link System#nanoTime} when the start began
     */
    public static NodeLifecycle prepare(Platform platform, Config config, TestHooks hooks, long startNs)
            throws StartException {
        checkFolderVersion(config, hooks);
        StartChecks.run(config);
        BindAddresses addresses = BindAddresses.of(platform.sockets(), config);
        DataDirectory directory = DataDirectory.open(config);
        StartupCleanup rollback = new StartupCleanup();
        rollback.add(directory, StopSequence::release);
        try {
            FolderMigration.run(platform.runtime(), config);
            BackupTarget.checkFirstStart(
                    platform.runtime(), config, Files.exists(config.dir().resolve(NodeIdFile.FILE_NAME)));
            return new NodeLifecycle(
                    new NodeAssembly(new NodeSetup(platform, config, addresses, directory, hooks, rollback, startNs)));
        } catch (StartException | RuntimeException | Error e) {
            rollback.run();
            throw e;
        }
    }

    /** Refuses a data folder of an unknown version. Must be called before anything is written to the folder. */
    public static void checkFolderVersion(Config config, TestHooks hooks) throws StartException {
        try {
            if (!FolderMigration.isNeeded(config.dir())) {
                NodeIdFile.checkVersion(config.dir(), hooks.versions());
            }
        } catch (IOException e) {
            throw new StartException(e);
        }
    }

    /**
     * Lets this node set options of the JVM. Must be called only if nothing else uses the JVM.
     *
     * @param outOfHeap ends the process
     */
    public void ownJvm(Runnable outOfHeap) {
        stopSequence.heapWatch().endBy(outOfHeap);
        parts.ownJvm();
    }

    /**
     * Checks a configuration for the next start of this node, with its addresses, secrets, certificates and users.
     * Changes nothing.
     */
    public void check(Config next) throws StartException {
        parts.checkRestart(next);
    }

    /**
     * Promises that the caller starts a new node if this one {@linkplain #wantsRestart wants that}.
     *
     * @param refusal returns why a new node would not start, as a sentence; null if it would
     */
    public void allowRestart(Supplier<@Nullable String> refusal) {
        stopSequence.allowRestart(refusal);
    }

    /** Whether the node has stopped for RONDO RESTART. */
    public boolean wantsRestart() {
        return stopSequence.wantsRestart();
    }

    /** Joins the cluster and serves clients. Closes the node if this fails. */
    public void open() throws StartException {
        try {
            stopSequence.heapWatch().start();
            startSequence.run();
        } catch (StartException | RuntimeException | Error e) {
            stopSequence.closeAfterFailedStart();
            String reason = stopSequence.reason();
            if (reason != null) {
                throw new StartException(reason, e);
            }
            throw e;
        }
    }

    /** The port that clients without TLS connect to. If there is none, the port with TLS. */
    public int port() {
        return parts.port();
    }

    public CommandTable commands() {
        return parts.form().core().commands();
    }

    /** Whether the node serves clients and was not told to stop. */
    public boolean isRunning() {
        return parts.health().isRunning();
    }

    /** Why the node does not serve, or what its slots still wait for, as a sentence; null if all is at rest. */
    public @Nullable String obstacle() {
        String outage = parts.health().outage();
        return outage != null ? outage : parts.health().pendingWork();
    }

    /** The slot table that this node follows; null without a cluster. */
    public @Nullable SlotTable table() {
        ClusterService cluster = parts.form().cluster();
        return cluster == null ? null : cluster.table();
    }

    /** Null unless the server is replicated. */
    public @Nullable Group group() {
        return parts.form().group();
    }

    /** The directives in effect. */
    public Config config() {
        return parts.form().core().config;
    }

    /** Does at once what has become due by a jump of the clock. Returns when expired keys and fields are removed. */
    public void catchUpWithClock() {
        parts.service().catchUpWithClock();
    }

    /** Sets an action that runs when the node has stopped and released its data folder. */
    public void whenStopped(Runnable action) {
        stopSequence.whenStopped(action);
    }

    /** Waits until the node has stopped and returns the exit code of its process. */
    public int awaitStop() throws InterruptedException {
        return stopSequence.awaitStop();
    }

    /** Stops the node in order. Does nothing if it is already closed or closing. */
    @Override
    public void close() {
        stopSequence.close();
    }

    /** Like {@link #close}, with the options that are configured for the signal. */
    public void closeAfterSignal(SignalOptions options) {
        stopSequence.closeAfterSignal(options);
    }

    /**
     * Stops the node without a handover. To clients and other nodes it looks as if its process had been killed.
     *
     * @param drainTimeoutMs how long to wait until the replicas have the last writes
     */
    public void crash(long drainTimeoutMs) {
        stopSequence.crash(drainTimeoutMs);
    }
}
