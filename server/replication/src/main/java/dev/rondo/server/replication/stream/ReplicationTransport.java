package dev.rondo.server.replication.stream;

import dev.rondo.membership.NodeId;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;

/** Sends messages to other nodes. Thread-safe. Must not be called on an event loop. */
public interface ReplicationTransport {
    /**
     * Sends {@code message[0..length)} reliably and in order. Returns false if the node is unreachable. The array may
     * be reused after the call.
     */
    boolean send(NodeId to, byte[] message, int length);

    /** Sends a message that can overtake the stream. It is lost if the link breaks. */
    void sendControl(NodeId to, ReplicationControl message);
}
