package dev.rondo.server.bootstrap;

import dev.rondo.membership.group.BusConfig;
import dev.rondo.membership.group.ClusterListener;
import dev.rondo.server.bootstrap.directives.ClusterAddress;
import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.bootstrap.process.KnownPeers;
import dev.rondo.server.bootstrap.state.ClusterState;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.raft.RaftCluster;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.dispatch.replay.Replayer;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.persistence.aof.SlotReplay;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.scripting.FunctionLibrary;
import dev.rondo.server.scripting.LibraryAnnouncement;
import dev.rondo.server.scripting.ScriptException;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The step of the start that makes a node a member of its cluster.
 *
 * @param raft null in the other commit modes
 * @param replayer applies the effects that are on disk
 * @param history takes the positions of the slots that are on disk
 * @param tables see {@link TestHooks#tables}
 * @param startNs {@link System#nanoTime} when the start began
 */
record ClusterJoin(
        ClusterService cluster,
        ClusterState state,
        @Nullable RaftCluster raft,
        ClusterAddress address,
        DataDirectory directory,
        Replayer replayer,
        SlotHistory history,
        UnaryOperator<ClusterListener> tables,
        long startNs) {
    /**
     * Joins the cluster with what the node has on disk.
     *
     * @param whenTakenIn runs when the node gets its place in the cluster
     */
    void run(Config config, Node node, Runnable whenTakenIn) throws StartException, IOException, InterruptedException {
        cluster.whenTakenIn(whenTakenIn);
        KnownPeers peers = KnownPeers.load(directory);
        if (raft == null) {
            loadSlots(config, node);
        } else {
            raft.resume();
        }
        BusConfig bus = address.bus(peers, node.runtime().nanoTime() - startNs);
        cluster.join(raft == null ? bus : bus.withSecurity(bus.security().inRaftCluster(raft::clusterMark)), tables);
        config.whenChanged(() -> cluster.bus().setZoneAndWeight(config.get(Config.ZONE), config.get(Config.WEIGHT)));
        state.joined();
        cluster.reportPeers(peers::met);
        if (raft != null) {
            raft.start();
        }
        state.catchUp();
        if (config.form() == Form.SHARDED) {
            cluster.exchangeClaims();
        }
    }

    /** Must be called when the node serves clients. */
    void markStarted() {
        cluster.markStarted();
        if (raft != null) {
            raft.markStarted();
        }
    }

    /** Loads what a cluster node has on disk, before it tells the other nodes what it has. */
    private void loadSlots(Config config, Node node) throws StartException {
        Storage storage = node.storage();
        LoadedSlots loaded = new LoadedSlots(replayer, node.commands(), node.scripts());
        storage.load(loaded, history, node.clock().nowMs());
        config.whenChanged(storage::follow);
        cluster.keepTables(directory.path(), new AofSlotDisk(storage.aof()));
    }

    /** Takes what a cluster node has on disk besides the keys of a snapshot. */
    private record LoadedSlots(Replayer replayer, CommandTable commands, Scripts scripts) implements SlotReplay {
        @Override
        public @Nullable CommandSpec specOf(byte[][] command) {
            return commands.named(command);
        }

        @Override
        public boolean apply(Slot slot, long version, long nowMs, byte[][] command) {
            return replayer.apply(slot, version, nowMs, command) == null;
        }

        @Override
        public void library(String name, long version, byte[] code) {
            scripts.libraryChanges().restore(new LibraryAnnouncement(name, version, code, true));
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
}
