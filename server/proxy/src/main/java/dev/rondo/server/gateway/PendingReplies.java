package dev.rondo.server.gateway;

import dev.rondo.server.net.Hold;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replies to requests that were received together, in the order of the requests. Each may arrive at any time. They
 * are sent when all are there. Confined to the connection's event loop.
 */
final class PendingReplies implements Hold {
    /** Memory of a request and its entry, without the reply. */
    private static final int ENTRY_BYTES = 128;

    private final ProxySession session;
    /** The bytes of each reply, or of several local ones. An entry is null until its reply arrives. */
    private final List<@Nullable Supplier<List<byte[]>>> entries = new ArrayList<>();

    private final List<Hold> localHolds = new ArrayList<>();
    private final List<byte[]> localPieces = new ArrayList<>();
    private int pending;
    private long sizeBytes; // an estimate, which can be far too high
    private long receivedBytes;

    PendingReplies(ProxySession session) {
        this.session = session;
    }

    /**
     * Adds an entry for a reply that will come. The returned callback must get the reply once, and keeps its array.
     *
     * @param isWanted false if the client has turned replies off
     */
    Consumer<byte[]> reserve(boolean isWanted) {
        int index = entries.size();
        entries.add(null);
        pending++;
        sizeBytes += (long) ENTRY_BYTES + session.expectedBytes();
        return reply -> complete(index, reply, isWanted);
    }

    private void complete(int index, byte[] reply, boolean isWanted) {
        if (entries.get(index) != null) {
            throw new IllegalStateException("A request has got a second reply");
        }
        receivedBytes += reply.length;
        List<byte[]> kept = session.retain(reply.length) && isWanted ? List.of(reply) : List.of();
        entries.set(index, () -> kept);
        if (--pending == 0) {
            session.client().connection().releaseHeld();
        }
    }

    /** Adds replies of this node. */
    void add(ReplyWriter replies) {
        List<byte[]> pieces = replies.pieces();
        entries.add(() -> pieces);
        localPieces.addAll(pieces);
        sizeBytes += replies.size();
    }

    /** Adds replies of this node that wait, for instance for replicas. */
    void add(Hold hold) {
        localHolds.add(hold);
        entries.add(hold::pieces);
        localPieces.addAll(hold.replies());
        sizeBytes += hold.sizeBytes();
    }

    @Override
    public boolean isSettled() {
        return pending == 0 && !session.isDisconnected() && localHolds.stream().allMatch(Hold::isSettled);
    }

    /** Only the replies of this node are known early. {@link #pieces} delivers all. */
    @Override
    public List<byte[]> replies() {
        return List.copyOf(localPieces);
    }

    @Override
    public List<byte[]> pieces() {
        List<byte[]> pieces = new ArrayList<>(entries.size());
        entries.forEach(entry -> pieces.addAll(Objects.requireNonNull(entry).get()));
        session.release(receivedBytes);
        return pieces;
    }

    @Override
    public int sizeBytes() {
        return (int) Math.min(sizeBytes, Integer.MAX_VALUE);
    }
}
