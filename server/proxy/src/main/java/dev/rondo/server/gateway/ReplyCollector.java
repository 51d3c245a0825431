package dev.rondo.server.gateway;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects a fixed number of replies, and passes them on in their order when all are there. For one thread. */
final class ReplyCollector {
    private static final byte[] DROPPED = ForwardedRequest.error("ERR The client is closed");

    private final ProxySession session;
    private final byte[][] replies;
    private final Consumer<List<byte[]>> whenComplete;
    private int pending;
    private long heldBytes;
    private @Nullable String problem;

    /** The replies count as memory of the session until all are there. */
    ReplyCollector(ProxySession session, int count, Consumer<List<byte[]>> whenComplete) {
        this.session = session;
        this.replies = new byte[count][];
        this.whenComplete = whenComplete;
        this.pending = count;
    }

    /** The receiver of one reply, which must come once. */
    Consumer<byte[]> callbackFor(int index) {
        return reply -> {
            heldBytes += reply.length;
            replies[index] = session.retain(reply.length) ? reply : DROPPED;
            pending--;
            if (pending == 0) {
                session.release(heldBytes);
                whenComplete.accept(List.of(replies));
            }
        };
    }

    /** Notes that a request has not found its node in time. */
    void giveUp(String why) {
        problem = why;
    }

    /** Why a request was given up; null if none was. */
    @Nullable String problem() {
        return problem;
    }
}
