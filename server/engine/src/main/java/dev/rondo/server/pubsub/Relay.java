package dev.rondo.server.pubsub;

/**
 * Sends published messages to other nodes. There, {@link Broker#deliver} and {@link Broker#deliverShard} pass them to
 * the subscribers. Called on event loops, so it must not block. The messages of one thread must keep their order.
 */
public interface Relay {
    /** Sends a message to every other node. */
    void publish(byte[] channel, byte[] message);

    /** Sends a message to the other nodes that hold the slot. */
    void publishShard(int slot, byte[] channel, byte[] message);

    /** The relay of a server without other nodes. */
    Relay NONE = new Relay() {
        @Override
        public void publish(byte[] channel, byte[] message) {}

        @Override
        public void publishShard(int slot, byte[] channel, byte[] message) {}
    };
}
