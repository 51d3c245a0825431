package dev.rondo.server.consensus.data;

import dev.rondo.raft.node.StateMachine;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.consensus.checkpoint.CheckpointTransfers;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.metrics.Watchdog;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What the rest of a Raft node gives to its {@link GroupData}.
 *
 * @param commands need not be complete before the groups start
 * @param loader runs tasks that read or write files
 * @param replayer runs the changes of other leaders, which can take long
 */
public record GroupParts(
        NodeRuntime runtime,
        Databases databases,
        Supplier<CommandTable> commands,
        ServedGroups served,
        CheckpointFolder checkpoints,
        CheckpointTransfers transfers,
        PeerTable peers,
        PeerSender sender,
        Clock clock,
        Executor loader,
        Executor replayer,
        PauseGate pauseGate,
        Watchdog watchdog,
        Listener listener) {

    /** Receives what concerns more than the keys. Called on the raft thread. */
    public interface Listener {
        /** This node is about to serve a group. */
        void leads();

        /** This node begins or ends to serve a group, or another leader is known. */
        void leaderChanged();

        /** See {@link StateMachine#failed}. */
        void failed(Throwable cause);
    }
}
