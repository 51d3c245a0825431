package dev.rondo.server.pubsub;

import java.util.function.BooleanSupplier;

/** A client, as pub/sub sees it. */
public interface Receiver {
    /** Whether the client uses RESP3. Any thread may call it. */
    boolean isResp3();

    /**
     * Sends a message that is not a reply. Messages keep the order of the calls. If {@code isWanted} returns false
     * right before the message is sent, it is dropped. Any thread may call it.
     */
    void push(byte[] message, BooleanSupplier isWanted);

    /** Whether the client still gets messages. Any thread may call it. */
    boolean isConnected();

    /** Closes the connection, and logs the reason. Any thread may call it. */
    void disconnect(String reason);

    /** Whether the client hears the keyspace events of all nodes, and not only those of this one. */
    default boolean getsEventsOfAllNodes() {
        return false;
    }

    /** Whether this is no client, but a gateway that fetches keyspace events. */
    default boolean isGateway() {
        return false;
    }

    /** Runs {@code task} later, on the client's event loop. Any thread may call it. */
    void execute(Runnable task);

    /** Called on the client's event loop after each change of its subscriptions, with their numbers and size. */
    void subscriptions(int channels, int patterns, int shardChannels, long nameBytes);
}
