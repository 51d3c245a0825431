package dev.rondo.server.consensus.peer;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.node.Network;
import dev.rondo.raft.wal.PacketCodec;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.DirectMessages;
import dev.rondo.server.transport.Purpose;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the messages about Raft groups between this node and the others. Each begins with its kind and the mark of
 * its cluster, so that two clusters never mix. Thread-safe.
 */
public final class RaftMessenger implements PeerSender, Network {
    private static final Logger log = LoggerFactory.getLogger(RaftMessenger.class);

    /** The size of a message's kind and of the mark of its cluster. */
    private static final int HEAD_BYTES = 9;

    private static final int MARK_DIGITS = 16;

    private final DirectMessages messages;
    private final PeerTable peers;
    private final RateLimitedWarning strangers;
    private final Map<Kind, DirectMessages.Receiver> receivers = new ConcurrentHashMap<>();
    private volatile long clusterMark;

    /** The groups in which this node is silent because it is stuck, a bit for each. They elect other leaders. */
    private volatile long yieldedGroups;

    public RaftMessenger(NodeRuntime runtime, DirectMessages messages, PeerTable peers) {
        this.messages = messages;
        this.peers = peers;
        this.strangers = new RateLimitedWarning(
                runtime,
                log,
                "messages ignored of nodes that belong to another Raft cluster; stop them, or give them an empty folder");
        messages.receive(DirectMessages.Topic.RAFT, this::received);
    }

    /** Called when this node belongs to the cluster with this id. */
    public void enter(String cluster) {
        clusterMark = Long.parseUnsignedLong(cluster.substring(0, MARK_DIGITS), 16);
    }

    /** The beginning of the cluster's id; 0 while this node belongs to no cluster. */
    public long clusterMark() {
        return clusterMark;
    }

    /** Sends nothing for some groups until the next call, a bit for each. */
    public void yieldGroups(long groups) {
        yieldedGroups = groups;
    }

    // ---- sending ----

    @Override
    public void send(NodeId to, Kind kind, byte[] body) {
        send(to, kind, body.length, body.length > Packet.LARGE_BYTES, () -> new ByteBuffer[] {ByteBuffer.wrap(body)});
    }

    /**
     * The transport makes the body. So a bulk message is encoded on another loop, and delays no heartbeat.
     *
     * @param sizeBytes about the size of the body
     */
    private void send(NodeId to, Kind kind, long sizeBytes, boolean isBulk, Supplier<ByteBuffer[]> body) {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES)
                .put((byte) kind.ordinal())
                .putLong(clusterMark)
                .flip();
        messages.send(to, DirectMessages.Topic.RAFT, isBulk ? Purpose.BULK : Purpose.CONTROL, head, sizeBytes, body);
    }

    @Override
    public void send(MemberId to, List<GroupMessage> all) {
        NodeId node = peers.node(to);
        List<GroupMessage> sent = withoutYielded(all);
        if (node == null || sent.isEmpty()) {
            return;
        }
        for (Packet packet : Packet.of(sent)) {
            send(node, Kind.RAFT, packet.sizeBytes(), packet.isBulk(), () -> PacketCodec.encode(packet.messages()));
        }
    }

    private List<GroupMessage> withoutYielded(List<GroupMessage> all) {
        long yielded = yieldedGroups;
        return yielded == 0
                ? all
                : all.stream()
                        .filter(each -> (yielded >>> each.group() & 1) == 0)
                        .toList();
    }

    // ---- receiving ----

    /** Sets the receiver of a kind. Until then, its messages are dropped. */
    public void receive(Kind kind, DirectMessages.Receiver receiver) {
        receivers.put(kind, receiver);
    }

    /** Adapts a receiver that keeps the bytes. */
    public static DirectMessages.Receiver withCopies(BiConsumer<NodeId, byte[]> receiver) {
        return (from, buffer, offset, length) ->
                receiver.accept(from, Arrays.copyOfRange(buffer, offset, offset + length));
    }

    /** Takes a message of another node. One that can't be used is logged. */
    public void received(NodeId from, byte[] buffer, int offset, int length) {
        try {
            ByteBuffer head = ByteBuffer.wrap(buffer, offset, length);
            Kind kind = Kind.of(head.get());
            long theirs = head.getLong();
            boolean isBeginning = kind == Kind.HEARTBEAT && (theirs == 0 || clusterMark == 0);
            if (theirs != clusterMark && !isBeginning) {
                if (clusterMark != 0) { // otherwise the sender has only joined the common cluster first
                    strangers.happened(from.hex());
                }
                return;
            }
            DirectMessages.Receiver receiver = receivers.get(kind);
            if (receiver != null) {
                receiver.received(from, buffer, offset + HEAD_BYTES, length - HEAD_BYTES);
            }
        } catch (IOException | RuntimeException e) {
            log.warn("A message of {} about the Raft groups can't be used", from.hex(), e);
        }
    }
}
