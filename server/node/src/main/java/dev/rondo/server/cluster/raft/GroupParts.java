package dev.rondo.server.cluster.raft;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointTransfers;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.cluster.raft.peer.PeerTable;
import dev.rondo.server.keyspace.Databases;
import java.util.concurrent.Executor;
import java.util.function.IntUnaryOperator;

/**
 * What a {@link RaftCluster} gives to its {@link GroupData}.
 *
 * @param loader runs tasks that read or write files
 * @param replayer runs the changes of other leaders
 * @param replicas the number of other voters of a group
 */
public record GroupParts(
        NodeRuntime runtime,
        Databases databases,
        ServedGroups served,
        CheckpointFolder checkpoints,
        CheckpointTransfers transfers,
        PeerTable peers,
        PeerSender sender,
        ClusterClock clock,
        Executor loader,
        Executor replayer,
        IntUnaryOperator replicas,
        SlotStateMachine.Listener listener) {}
