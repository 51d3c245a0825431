package dev.rondo.server.net;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Decides when an event loop writes replies to its sockets. The loop first answers all clients that have sent
 * something, and then writes to their sockets, as Redis does. Waking a client up costs more than a short request. A
 * client that gets the replies of many connections together wakes up only once.
 *
 * <p>Replies wait only for a limited number of other requests. Confined to the event loop.
 */
final class FlushBatcher {
    // Replies leave early if both are reached. So a client with long pipelines is not woken for each connection.
    private static final int ENOUGH_REQUESTS = 64;
    private static final int ENOUGH_CONNECTIONS = 4;
    private static final int MAX_REQUESTS = 512; // of any number of connections

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final Runnable endOfRound = this::endRound;
    private boolean isScheduled;
    private int requests; // since the last flush

    /** Must be called before requests are answered. */
    void willAnswer(int count) {
        if (!waiting.isEmpty() && isDue()) {
            flush();
        }
        requests += count;
    }

    /** Runs the flush of a connection now, or before {@code loop} waits for input again. It must not throw. */
    void add(Runnable flush, Executor loop) {
        waiting.add(flush);
        if (isDue()) {
            flush();
        } else if (!isScheduled) {
            loop.execute(endOfRound);
            isScheduled = true;
        }
    }

    private boolean isDue() {
        return requests >= (waiting.size() >= ENOUGH_CONNECTIONS ? ENOUGH_REQUESTS : MAX_REQUESTS);
    }

    private void endRound() {
        isScheduled = false;
        flush();
    }

    private void flush() {
        requests = 0;
        for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
            next.run();
        }
    }
}
