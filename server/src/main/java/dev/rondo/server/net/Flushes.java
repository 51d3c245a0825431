package dev.rondo.server.net;

import java.util.ArrayDeque;
import jdk.internal.vm.annotation.Contended;

/**
 * Decides when an event loop writes replies to its sockets. The loop first answers all clients that have sent
 * something, and then writes to their sockets, as Redis does. Waking a client up costs more than a short request. A
 * client that gets the replies of many connections together wakes up only once.
 *
 * <p>Replies wait only for a limited number of other requests. Confined to the event loop.
 */
@Contended
final class Flushes {
    private static final int MAX_REQUESTS = 64;

    private final ArrayDeque<Connection> waiting = new ArrayDeque<>();
    private final Runnable endOfRound = this::endRound;
    private boolean isScheduled;
    private int requests; // since the last flush

    /** Must be called before requests are answered. */
    void willAnswer(int count) {
        if (requests >= MAX_REQUESTS && !waiting.isEmpty()) {
            flush();
        }
        requests += count;
    }

    /** Calls {@link Connection#finishRead} now, or before the loop waits for input again. */
    void add(Connection connection) {
        waiting.add(connection);
        if (requests >= MAX_REQUESTS) {
            flush();
        } else if (!isScheduled) {
            connection.loop().execute(endOfRound);
            isScheduled = true;
        }
    }

    private void endRound() {
        isScheduled = false;
        flush();
    }

    private void flush() {
        requests = 0;
        for (Connection next = waiting.poll(); next != null; next = waiting.poll()) {
            next.finishRead();
        }
    }
}
