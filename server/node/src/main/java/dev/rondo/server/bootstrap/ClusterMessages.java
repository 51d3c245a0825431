package dev.rondo.server.bootstrap;

import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.replication.stream.PublishedMessages;

/** Takes the messages that clients have published on other nodes. */
record ClusterMessages(Broker broker) implements PublishedMessages.Sink {

    @Override
    public void published(byte[] channel, byte[] message, long term) {
        broker.deliverPublished(channel, message, term);
    }

    @Override
    public void publishedToShard(int slot, byte[] channel, byte[] message, long term) {
        broker.deliverShard(channel, message, term);
    }
}
