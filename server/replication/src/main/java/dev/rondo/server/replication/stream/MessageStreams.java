package dev.rondo.server.replication.stream;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Streams that carry only published messages, between nodes that all have all slots. Thread-safe. */
public final class MessageStreams implements StreamEndpoint, Relay {
    private final Streams outgoing;
    private final PublishedMessages messages;
    private final IncomingStreams incoming;

    /** The arguments are those of {@link Streams} and {@link PublishedMessages}. */
    public MessageStreams(
            StreamSettings settings,
            ReplicationTransport bus,
            long firstId,
            LongSupplier limitBytes,
            PublishedMessages.Sink sink,
            LongSupplier ownTerm) {
        this.outgoing = new Streams(settings, bus, firstId, limitBytes, opened -> {}, broken -> {});
        this.messages = new PublishedMessages(outgoing, sink, ownTerm);
        this.incoming = new IncomingStreams(outgoing, bus, new Delivery());
    }

    @Override
    public void publish(byte[] channel, byte[] message) {
        messages.publish(channel, message);
    }

    @Override
    public void publishShard(int slot, byte[] channel, byte[] message) {
        messages.publishToShard(outgoing.reachable(), slot, channel, message);
    }

    @Override
    public void receiveStream(Identity from, byte[] message, int length) {
        incoming.received(from, message, length);
    }

    @Override
    @SuppressWarnings("ImpossibleNullComparison") // see "case null"
    public void receiveControl(Identity from, ReplicationControl message) {
        if (!outgoing.isIncarnation(from.id(), from.incarnation())) {
            return;
        }
        switch (message.getKindCase()) {
            case ACKNOWLEDGEMENT ->
                outgoing.acknowledged(
                        from.id(),
                        message.getAcknowledgement(),
                        (stream, answer) -> stream.acknowledge(answer.getOffset()));
            case REFUSED_STREAM -> outgoing.refused(from.id(), message.getRefusedStream());
            case HANDOVER_ANSWERS, MERGE_ANSWER, SERVED, KIND_NOT_SET -> {} // these streams carry no slots
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    @Override
    public void reachable(Map<NodeId, Long> peers) {
        incoming.reachable(peers, gone -> {});
        outgoing.reachable(peers);
    }

    @Override
    public long backlog(NodeId peer) {
        return outgoing.backlog(peer);
    }

    @Override
    public void drain(long timeoutMs) {
        outgoing.drain(timeoutMs);
    }

    @Override
    public void close() {
        outgoing.close();
    }

    private final class Delivery implements IncomingStreams.Handler {
        @Override
        public void apply(NodeId from, StreamReader reader, Consumer<StreamReader.Receiver> read) {
            read.accept(record -> messages.deliver(record.kind(), record));
        }

        @Override
        public void interrupted(NodeId from) {
            // As in Redis, a message is delivered at most once.
        }
    }
}
