package dev.rondo.server.cluster;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.NodeId;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.replication.stream.StreamEndpoint;
import dev.rondo.server.transport.Purpose;
import dev.rondo.server.transport.Transport;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Carries the streams of this node over the transport, to and from the members of the view. Thread-safe. */
public final class StreamLinks implements ReplicationTransport {
    private final Transport transport;
    private final Watchdog watchdog;
    private final Predicate<NodeId> isInView;
    private final CompletableFuture<StreamEndpoint> endpoint = new CompletableFuture<>();
    private volatile Runnable awaitRoom = () -> {};

    StreamLinks(Transport transport, Watchdog watchdog, Predicate<NodeId> isInView) {
        this.transport = transport;
        this.watchdog = watchdog;
        this.isInView = isInView;
    }

    /** Sets who takes the streams of the other nodes. Must be called once, before the node joins. */
    public void connect(StreamEndpoint own) {
        endpoint.complete(own);
        transport.receive(Purpose.REPLICATION, (from, message, length) -> {
            awaitRoom.run();
            runWatched(() -> own.receiveStream(from, message, length));
        });
        transport.receive(Purpose.REPLICATION_CONTROL, (from, message, length) -> {
            ReplicationControl control = ReplicationControl.parser().parseFrom(message, 0, length);
            runWatched(() -> own.receiveControl(from, control));
        });
    }

    /** Sets an action that waits, before each message of a stream, until the disk can take more. */
    public void throttleBy(Runnable action) {
        awaitRoom = action;
    }

    private void runWatched(Runnable work) {
        watchdog.beginWork();
        try {
            work.run();
        } finally {
            watchdog.endWork();
        }
    }

    @Override
    public boolean send(NodeId to, byte[] message, int length) {
        return isInView.test(to) && transport.send(to, Purpose.REPLICATION, message, length);
    }

    @Override
    public void sendControl(NodeId to, ReplicationControl message) {
        if (isInView.test(to)) {
            byte[] bytes = message.toByteArray();
            transport.send(to, Purpose.REPLICATION_CONTROL, bytes, bytes.length);
        }
    }

    /** What was given to {@link #connect}. */
    public StreamEndpoint endpoint() {
        return requireNonNull(endpoint.getNow(null));
    }

    void close() {
        StreamEndpoint own = endpoint.getNow(null);
        if (own != null) {
            own.close();
        }
    }
}
