package dev.rondo.server.replication.stream;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.replication.proto.ReplicationProtos.Acknowledgement;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The streams from this node to the other nodes, one to each reachable node. A new stream opens at once, because its
 * first record tells the peer that the previous stream was interrupted. Thread-safe.
 */
public final class Streams implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Streams.class);

    private final StreamSettings settings;
    private final ReplicationTransport bus;
    private final LongSupplier limitBytes;
    private final Consumer<PeerStream> whenOpened;
    private final Consumer<PeerStream> whenBroken;
    private final AtomicLong nextId;
    private final Map<NodeId, PeerStream> byPeer = new ConcurrentHashMap<>();
    /** The reachable peers, each with its incarnation. */
    private volatile Map<NodeId, Identity> reachable = Map.of();

    private volatile boolean closed;
    private final LongAdder broken = new LongAdder();
    private final LongAdder ended = new LongAdder(); // bytes of closed streams

    /**
     * Starts without streams.
     *
     * @param firstId larger than every stream id of this node's earlier incarnations
     * @param limitBytes maximum number of bytes that may wait for one peer; 0 = no limit
     * @param whenOpened appends the first records of a new stream
     * @param whenBroken stops the subscriptions of a closed stream
     */
    public Streams(
            StreamSettings settings,
            ReplicationTransport bus,
            long firstId,
            LongSupplier limitBytes,
            Consumer<PeerStream> whenOpened,
            Consumer<PeerStream> whenBroken) {
        this.settings = settings;
        this.bus = bus;
        this.nextId = new AtomicLong(firstId);
        this.limitBytes = limitBytes;
        this.whenOpened = whenOpened;
        this.whenBroken = whenBroken;
    }

    /** The stream to a peer, opened if necessary; null if the peer is unreachable. */
    public @Nullable PeerStream to(NodeId peer) {
        PeerStream present = byPeer.get(peer);
        if (present != null && !present.isClosed()) {
            return present;
        }
        return !closed && reachable.containsKey(peer) ? byPeer.compute(peer, this::openUnlessOpen) : null;
    }

    /** The existing stream to a peer; null if there is none. */
    public @Nullable PeerStream present(NodeId peer) {
        return byPeer.get(peer);
    }

    private PeerStream openUnlessOpen(NodeId peer, @Nullable PeerStream present) {
        if (present != null && !present.isClosed()) {
            return present;
        }
        if (present != null) {
            ended.add(present.end());
        }
        long limit = limitBytes.getAsLong();
        PeerStream stream = new PeerStream(
                settings,
                peer,
                nextId.getAndIncrement(),
                limit == 0 ? Long.MAX_VALUE / 2 : limit,
                (message, length) -> bus.send(peer, message, length),
                this::broken);
        RecordWriter hello = new RecordWriter().begin(RecordKind.HELLO);
        hello.end();
        stream.append(hello);
        whenOpened.accept(stream);
        stream.start();
        return stream;
    }

    /**
     * Replaces a broken stream. If the peer has never acknowledged anything, {@link #openMissing} opens the new one
     * later.
     */
    private void broken(PeerStream stream, String reason) {
        if (stream.acknowledged() > 0) {
            log.warn("The stream to {} is broken: {}", stream.peer().hex(), reason);
        } else {
            log.debug("The stream to {} gets nowhere yet: {}", stream.peer().hex(), reason);
        }
        broken.increment();
        forget(stream);
        whenBroken.accept(stream);
        if (stream.acknowledged() > 0) {
            to(stream.peer());
        }
    }

    private void forget(PeerStream stream) {
        if (byPeer.remove(stream.peer(), stream)) {
            ended.add(stream.end());
        }
    }

    /** Closes the streams to peers that are gone or have restarted, and opens streams to new peers. */
    public void reachable(Map<NodeId, Long> peers) {
        Map<NodeId, Identity> before = reachable;
        Map<NodeId, Identity> now = new LinkedHashMap<>();
        // Sorted, so that simulations are repeatable.
        new TreeMap<>(peers).forEach((peer, incarnation) -> now.put(peer, new Identity(peer, incarnation)));
        reachable = Collections.unmodifiableMap(now);
        byPeer.forEach((peer, stream) -> {
            if (!now.containsKey(peer) || !now.get(peer).equals(before.get(peer))) {
                forget(stream);
                stream.close();
                whenBroken.accept(stream);
            }
        });
        openMissing();
    }

    /**
     * Breaks the longest stream if all together keep more than this in memory, unless one window can take its backlog.
     * Must be called regularly.
     */
    public void fitInto(long maxBytes) {
        long sumBytes = 0;
        long mostBytes = 0;
        PeerStream longest = null;
        for (PeerStream stream : byPeer.values()) {
            long bytes = stream.waitingBytes();
            sumBytes += bytes;
            if (bytes > mostBytes) {
                mostBytes = bytes;
                longest = stream;
            }
        }
        if (longest != null && sumBytes > maxBytes && mostBytes > settings.unacknowledgedBytes()) {
            longest.overflow();
        }
    }

    /** Visits the streams to those of some peers that are reachable. */
    public void forEach(Set<NodeId> peers, Consumer<PeerStream> action) {
        for (NodeId peer : peers) {
            PeerStream stream = to(peer);
            if (stream != null) {
                action.accept(stream);
            }
        }
    }

    /** Passes the acknowledgement of a peer on, unless it is meant for an earlier stream. */
    public void acknowledged(NodeId peer, Acknowledgement answer, BiConsumer<PeerStream, Acknowledgement> action) {
        PeerStream stream = present(peer);
        if (stream != null && answer.getStreamId() == stream.id()) {
            action.accept(stream, answer);
        }
    }

    /** Takes the refusal of a peer, unless it is meant for an earlier stream. */
    public void refused(NodeId peer, long streamId) {
        PeerStream stream = present(peer);
        if (stream != null && streamId == stream.id()) {
            stream.refuse();
        }
    }

    /** See {@link StreamEndpoint#backlog}. */
    public long backlog(NodeId peer) {
        PeerStream stream = present(peer);
        return stream == null ? 0 : stream.backlog();
    }

    /** See {@link StreamEndpoint#drain}. */
    public void drain(long timeoutMs) {
        long deadlineNs = settings.runtime().nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        byPeer.values().forEach(stream -> drain(stream, deadlineNs));
    }

    private void drain(PeerStream stream, long deadlineNs) {
        NodeRuntime runtime = settings.runtime();
        long end = stream.end();
        stream.flush();
        while (stream.acknowledged() < end && !stream.isClosed() && runtime.nanoTime() - deadlineNs < 0) {
            runtime.pause(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Opens the missing streams to reachable peers. */
    public void openMissing() {
        reachable.keySet().forEach(this::to);
    }

    /** Whether the stream to this member leads to this incarnation of it. */
    public boolean isIncarnation(Member member) {
        return isIncarnation(member.id(), member.incarnation());
    }

    /** The current incarnation of a peer; null if the peer is unreachable. */
    public @Nullable Identity identityOf(NodeId peer) {
        return reachable.get(peer);
    }

    public boolean isIncarnation(NodeId peer, long incarnation) {
        Identity known = identityOf(peer);
        return known != null && known.incarnation() == incarnation;
    }

    public Set<NodeId> reachable() {
        return reachable.keySet();
    }

    public Map<NodeId, PeerStream> open() {
        return byPeer;
    }

    /** The number of streams that have broken since the start. */
    public long broken() {
        return broken.sum();
    }

    /** Bytes appended to all streams since the start, including closed streams. */
    public long appended() {
        return ended.sum() + byPeer.values().stream().mapToLong(PeerStream::end).sum();
    }

    @Override
    public void close() {
        closed = true;
        byPeer.values().forEach(PeerStream::close);
    }
}
