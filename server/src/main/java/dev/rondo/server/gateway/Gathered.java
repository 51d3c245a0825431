package dev.rondo.server.gateway;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects a fixed number of replies, and passes them on in their order when all are there. For one thread. */
final class Gathered {
    private static final byte[] DROPPED = Request.error("ERR The client is closed");

    private final Guest guest;
    private final byte[][] replies;
    private final Consumer<List<byte[]>> whenComplete;
    private int due;
    private long heldBytes;
    private @Nullable String problem;

    /** The replies count as memory of the guest until all are there. */
    Gathered(Guest guest, int count, Consumer<List<byte[]>> whenComplete) {
        this.guest = guest;
        this.replies = new byte[count][];
        this.whenComplete = whenComplete;
        this.due = count;
    }

    /** The receiver of one reply, which must come once. */
    Consumer<byte[]> answerOf(int index) {
        return reply -> {
            heldBytes += reply.length;
            replies[index] = guest.holds(reply.length) ? reply : DROPPED;
            due--;
            if (due == 0) {
                guest.released(heldBytes);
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
