package dev.rondo.server.consensus;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.consensus.checkpoint.CheckpointTransfers;
import dev.rondo.server.consensus.data.GroupParts;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.peer.RaftMessenger;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.persistence.snapshot.CheckpointFile;
import dev.rondo.server.persistence.snapshot.LoadException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a Raft node that exist before its groups do. A {@link RaftForm} and a {@link RaftCluster} share them.
 */
public final class RaftParts implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftParts.class);
    private static final int LOADERS = 2;

    /** The number of groups whose changes can be applied at the same time. */
    private static final int REPLAYERS = 4;

    final NodeRuntime runtime;
    final ClusterService service;
    final Databases databases;
    final GroupScheme scheme;
    final RaftFolder folder;
    final ClusterClock clock;
    final PeerTable peers;
    final MetMembers members;
    final RaftMessenger messenger;
    final ServedGroups served = new ServedGroups();
    final CheckpointTransfers transfers;
    final GroupParts groupParts;
    private final Consumer<String> stop;
    private final ExecutorService loader;
    private final ExecutorService replayer;
    private final ExecutorService files;
    private volatile Runnable leaderChanged = () -> {};

    /**
     * @param dataFolder that of the node
     * @param commands need not be complete before the groups start
     * @param stop stops the node with a sentence for the user
     */
    public RaftParts(
            ClusterService service,
            Databases databases,
            GroupScheme scheme,
            Path dataFolder,
            ClusterClock clock,
            Supplier<CommandTable> commands,
            PauseGate pauseGate,
            Watchdog watchdog,
            Consumer<String> stop)
            throws IOException {
        this.runtime = service.runtime();
        this.service = service;
        this.databases = databases;
        this.scheme = scheme;
        this.folder = scheme.folderIn(dataFolder);
        this.clock = clock;
        this.stop = stop;
        databases.expireOnlyAt(clock::isAgreed);
        this.peers = new PeerTable(service.self().id(), scheme.groups(), runtime::nanoTime);
        this.members = new MetMembers(peers);
        this.messenger = new RaftMessenger(runtime, service.directMessages(), peers);
        CheckpointFolder checkpoints = new CheckpointFolder(folder.checkpoints());
        this.loader = runtime.newExecutor("raft-loader", LOADERS);
        this.replayer = runtime.newExecutor("raft-replayer", REPLAYERS);
        this.files = runtime.newExecutor("raft-copies", 1);
        this.transfers =
                new CheckpointTransfers(checkpoints, messenger, peers::node, runtime::nanoTime, files, this::isSound);
        this.groupParts = new GroupParts(
                runtime,
                databases,
                commands,
                served,
                checkpoints,
                transfers,
                peers,
                messenger,
                clock,
                loader,
                replayer,
                pauseGate,
                watchdog,
                new GroupEvents());
    }

    /** Sets an action for the raft thread, which must not block. */
    void whenLeaderChanges(Runnable action) {
        leaderChanged = action;
    }

    /** Stops the node, because its files can't be used. */
    void fail(IOException e) {
        log.error("This node can't be a member of the Raft groups", e);
        stop.accept(String.valueOf(e.getMessage()));
    }

    /** Checks a checkpoint before another node gets it. Stops this node if it is damaged: a restart would fail too. */
    private boolean isSound(Path checkpoint) {
        try {
            CheckpointFile.check(checkpoint);
            return true;
        } catch (LoadException e) {
            fail(CheckpointFolder.damaged(checkpoint, e));
        } catch (IOException e) {
            log.warn("{} can't be read now", checkpoint, e);
        }
        return false;
    }

    @Override
    public void close() {
        files.shutdown();
        loader.shutdown();
        replayer.shutdown();
    }

    private final class GroupEvents implements GroupParts.Listener {
        @Override
        public void leads() {
            clock.leads();
        }

        @Override
        public void leaderChanged() {
            leaderChanged.run();
        }

        @Override
        public void failed(Throwable cause) {
            Throwable reason = cause;
            while (!(reason instanceof IOException) && reason.getCause() != null) {
                reason = reason.getCause();
            }
            if (reason instanceof OutOfMemoryError) {
                databases.memory().applyFailed(reason);
                return;
            }
            log.error("This node stops, because its Raft log has failed: {}", reason.getMessage());
            stop.accept("the Raft log has failed: " + reason.getMessage());
        }
    }
}
