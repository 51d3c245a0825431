package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.cluster.raft.data.GroupData;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import org.jspecify.annotations.Nullable;

/** What a replicated server or a sharded cluster adds to its Raft groups. Thread-safe. */
public interface RaftForm extends AutoCloseable {
    GroupData data();

    /** Called ten times a second, by one thread. */
    default void tick() {}

    /** Takes a message of the kind {@link PeerSender.Kind#TRANSACTION}. */
    default void received(NodeId from, byte[] body) {}

    /** Null if no transaction spans several nodes. */
    default @Nullable CommonCut commonCut() {
        return null;
    }

    /** Called after the groups have stopped. */
    @Override
    default void close() {}
}
