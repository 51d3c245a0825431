package dev.rondo.server.replication.stream;

import dev.rondo.membership.NodeId;

/** Sends messages to other nodes. Thread-safe. Must not be called on an event loop. */
public interface Bus {
    /**
     * Sends {@code message[0..length)} reliably and in order. Returns false if the node is unreachable. The array may
     * be reused after the call.
     */
    boolean send(NodeId to, byte[] message, int length);

    /**
     * Like {@link #send}, but the message overtakes earlier ones. Never blocks. The message is lost if the link breaks.
     */
    boolean sendUnordered(NodeId to, byte[] message, int length);
}
