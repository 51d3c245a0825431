package dev.rondo.server.transport;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.LinkCut;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** What the transport keeps for another node, which need not be a member. Thread-safe. */
final class Peer {
    final NodeId id;
    final Map<Purpose, MessageSender> senders = new ConcurrentHashMap<>();
    final Map<Purpose, MessageReceiver> receivers = new ConcurrentHashMap<>();

    final LongAdder sentMessages = new LongAdder();
    final LongAdder sentBytes = new LongAdder();
    final LongAdder receivedMessages = new LongAdder();
    final LongAdder receivedBytes = new LongAdder();

    /** The incarnation in this node's view; null if there is none. */
    volatile @Nullable Identity member;

    /** Where its transport listened last. */
    volatile @Nullable InetSocketAddress address;

    /** When it was last a member or took part in a handshake. */
    volatile long seenAtNs;

    private volatile @Nullable LinkCut cut;

    Peer(NodeId id, long nowNs) {
        this.seenAtNs = nowNs;
        this.id = id;
    }

    /** Breaks the link on purpose; null heals it. */
    void cut(@Nullable LinkCut next) {
        cut = next;
    }

    boolean isCut() {
        return cut != null;
    }

    boolean isCut(LinkCut direction) {
        LinkCut now = cut;
        return now == direction || now == LinkCut.BOTH;
    }

    void close() {
        senders.values().forEach(MessageSender::close);
        receivers.values().forEach(MessageReceiver::close);
    }
}
