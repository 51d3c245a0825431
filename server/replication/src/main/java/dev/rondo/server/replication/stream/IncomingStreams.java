package dev.rondo.server.replication.stream;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Copies;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the streams from the other nodes in order, and acknowledges what was read. A stream that lacks a message or
 * can't be applied is refused, and must start again.
 *
 * <p>Called on the transport's threads, one message at a time for each sender, except where noted.
 */
public final class IncomingStreams {
    private static final Logger log = LoggerFactory.getLogger(IncomingStreams.class);

    /** Takes what the streams carry. */
    public interface Handler {

        /**
         * Applies the next message of a stream. The stream is refused if this throws.
         *
         * @param read passes the records of the message to a receiver
         */
        void apply(NodeId from, StreamReader reader, Consumer<StreamReader.Receiver> read);

        /** Called when the stream of a node ends, so that records may be missing before those of the next one. */
        void interrupted(NodeId from);
    }

    private final Streams outgoing;
    private final ReplicationTransport bus;
    private final Handler handler;
    private final Map<NodeId, StreamReader> readers = new ConcurrentHashMap<>();
    private final LongAdder gaps = new LongAdder();
    private Map<NodeId, Long> reachable = Map.of(); // membership thread only

    /** @param outgoing knows the current incarnation of each node */
    public IncomingStreams(Streams outgoing, ReplicationTransport bus, Handler handler) {
        this.outgoing = outgoing;
        this.bus = bus;
        this.handler = handler;
    }

    /** Handles a message. One from an unknown or ended incarnation of a node is refused, and the node tries again. */
    public void received(Identity sender, byte[] message, int length) {
        NodeId from = sender.id();
        long streamId = ReplicationMessages.streamId(message);
        StreamReader reader = outgoing.isIncarnation(from, sender.incarnation())
                ? readers.computeIfAbsent(from, id -> new StreamReader())
                : null;
        if (reader == null || reader.isRefused(streamId)) { // the first refusal may be lost
            bus.sendControl(from, ReplicationMessages.streamRefused(streamId));
            return;
        }
        if (!reader.isCurrent(streamId)) {
            handler.interrupted(from); // this applies the waiting records of the old stream
            reader.restart(streamId);
        }
        long at = ReplicationMessages.offset(message);
        if (reader.isBeyond(at)) { // one of the two nodes has dropped the other from its view
            gaps.increment();
            log.info(
                    "The stream from {} goes on at {} where {} was expected; its slots will be compared anew",
                    from.hex(),
                    at,
                    reader.offset());
            refuse(from, reader, streamId);
            return;
        }
        int header = PeerStream.HEADER_BYTES;
        boolean wantsAnswer;
        try {
            wantsAnswer = ReplicationMessages.wantsAnswer(message);
            handler.apply(from, reader, records -> reader.read(at, message, header, length - header, records));
        } catch (RuntimeException | Error e) {
            log.error("The stream from {} can't be applied; its slots will be synced anew", from.hex(), e);
            refuse(from, reader, streamId);
            return;
        }
        if (wantsAnswer) {
            bus.sendControl(from, reader.acknowledgement());
        }
    }

    private void refuse(NodeId from, StreamReader reader, long streamId) {
        handler.interrupted(from);
        reader.refuse(streamId);
        bus.sendControl(from, ReplicationMessages.streamRefused(streamId));
    }

    /** Acknowledges again what was read of a node's stream. May be called on any thread. */
    public void acknowledge(NodeId sender) {
        StreamReader reader = readers.get(sender);
        if (reader != null) {
            bus.sendControl(sender, reader.acknowledgement());
        }
    }

    /**
     * Drops the streams of nodes that are gone or have restarted. Must be called by the membership thread, before
     * streams from a new incarnation of such a node are accepted.
     *
     * @param whenGone gets each of these nodes
     */
    public void reachable(Map<NodeId, Long> peers, Consumer<NodeId> whenGone) {
        reachable.forEach((peer, incarnation) -> {
            if (!incarnation.equals(peers.get(peer))) {
                whenGone.accept(peer);
            }
        });
        // A reader may hold an incomplete record. Readers of nodes that were gone before are removed too, because a
        // message may still have been on its way.
        readers.keySet()
                .removeIf(peer -> !peers.containsKey(peer) || !Objects.equals(peers.get(peer), reachable.get(peer)));
        reachable = Copies.mapOf(peers);
    }

    /** The number of streams that had to start again because a message was lost. */
    public long gaps() {
        return gaps.sum();
    }
}
