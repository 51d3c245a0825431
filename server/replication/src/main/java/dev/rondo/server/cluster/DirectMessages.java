package dev.rondo.server.cluster;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.transport.Purpose;
import dev.rondo.server.transport.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries messages between the parts of two nodes. A message may get lost. Thread-safe; no method waits. */
public final class DirectMessages {

    /** The part that gets a message. The first byte of each message is the index of its topic. */
    public enum Topic {
        RAFT,
        WRITE_ALLOWANCES,
        SAFETY_CHECK,
        SLOT_CLAIMS
    }

    /** Takes the messages of one topic, on a thread of the transport. It must not block, nor keep the buffer. */
    public interface Receiver {
        void received(NodeId from, byte[] buffer, int offset, int length) throws IOException;
    }

    /** The same for parsed messages. */
    public interface Handler<T> {
        void received(NodeId from, T message) throws IOException;
    }

    private final Transport transport;
    private final AtomicReferenceArray<@Nullable Receiver> receivers =
            new AtomicReferenceArray<>(Topic.values().length);

    DirectMessages(Transport transport) {
        this.transport = transport;
        transport.receive(Purpose.CONTROL, this::received);
        transport.receive(Purpose.BULK, this::received);
    }

    /** Sets the receiver of a topic. Until then, its messages are dropped. */
    public void receive(Topic topic, Receiver receiver) {
        receivers.set(topic.ordinal(), receiver);
    }

    /** The same for messages in protobuf. */
    public <T> void receive(Topic topic, Parser<T> parser, Handler<T> receiver) {
        receive(
                topic,
                (from, buffer, offset, length) -> receiver.received(from, parser.parseFrom(buffer, offset, length)));
    }

    /** Sends a short message. */
    public void send(NodeId to, Topic topic, MessageLite message) {
        ByteBuffer bytes = ByteBuffer.wrap(message.toByteArray());
        transport.send(to, Purpose.CONTROL, bytes.remaining(), () -> new ByteBuffer[] {mark(topic), bytes});
    }

    /**
     * Sends a message that is made later.
     *
     * @param purpose {@link Purpose#CONTROL} or {@link Purpose#BULK}
     * @param head the first part of the message
     * @param body makes the rest, of about {@code sizeBytes}, on a thread of the transport
     */
    public void send(
            NodeId to, Topic topic, Purpose purpose, ByteBuffer head, long sizeBytes, Supplier<ByteBuffer[]> body) {
        transport.send(to, purpose, sizeBytes, () -> {
            ByteBuffer[] rest = body.get();
            ByteBuffer[] parts = Arrays.copyOf(new ByteBuffer[] {mark(topic), head}, 2 + rest.length);
            System.arraycopy(rest, 0, parts, 2, rest.length);
            return parts;
        });
    }

    private static ByteBuffer mark(Topic topic) {
        return ByteBuffer.wrap(new byte[] {(byte) topic.ordinal()});
    }

    private void received(Identity from, byte[] message, int length) throws IOException {
        int topic = message[0];
        if (topic < 0 || topic >= receivers.length()) {
            throw new IOException("unknown message " + topic);
        }
        Receiver receiver = receivers.get(topic);
        if (receiver != null) {
            receiver.received(from.id(), message, 1, length - 1);
        }
    }
}
