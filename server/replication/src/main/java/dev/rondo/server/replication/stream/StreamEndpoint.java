package dev.rondo.server.replication.stream;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import java.util.Map;

/** This node's end of the streams to and from all other nodes. Thread-safe. */
public interface StreamEndpoint extends AutoCloseable {

    /** Handles the next message of another node's stream, {@code message[0..length)}. */
    void receiveStream(Identity from, byte[] message, int length);

    /** Handles a control message, unless it comes from an unknown or ended incarnation of a node. */
    void receiveControl(Identity from, ReplicationControl message);

    /**
     * Called when the reachable nodes change. After this returns, no more records from nodes that are gone are
     * applied.
     *
     * @param peers the incarnation of each other node that is reachable
     */
    void reachable(Map<NodeId, Long> peers);

    /** Bytes that the peer has not applied yet, whether they were sent or not. */
    long backlog(NodeId peer);

    /** Waits until every peer has applied everything appended so far, but at most {@code timeoutMs}. */
    void drain(long timeoutMs);

    @Override
    void close();
}
