package dev.rondo.server.transport;

import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Lets equal calls take turns. A gateway opens a link for each client that blocks, and the called node would take
 * hundreds of handshakes at once for a flood. If a call fails, so do those that wait behind it. So no call waits long
 * for a frozen node, and at most one waits for each client. Thread-safe.
 */
final class CallQueue {
    /** Maximum number of equal calls in their handshake. */
    static final int MAX_RUNNING = Acceptor.MAX_HANDSHAKES / 4;

    private record Call(Promise<?> result, Runnable start) {}

    private static final class Line {
        final Queue<Call> waiting = new ArrayDeque<>();
        int running;
    }

    private final Map<Object, Line> lines = new HashMap<>(); // guarded by this

    /**
     * Starts a call now, or later on any thread.
     *
     * @param kind equal for calls with the same address and request
     * @param start must lead to a result
     */
    void add(Object kind, Promise<?> result, Runnable start) {
        Call call = new Call(result, start);
        if (takeTurn(kind, call)) {
            run(kind, call);
        }
    }

    private synchronized boolean takeTurn(Object kind, Call call) {
        Line line = lines.computeIfAbsent(kind, absent -> new Line());
        if (line.running == MAX_RUNNING) {
            line.waiting.add(call);
            return false;
        }
        line.running++;
        return true;
    }

    private void run(Object kind, Call call) {
        call.result.addListener(done -> ended(kind, done));
        call.start.run();
    }

    private void ended(Object kind, Future<?> done) {
        boolean hasFailed = !done.isSuccess() && !done.isCancelled();
        for (Call next : passTurn(kind, hasFailed)) {
            if (hasFailed) {
                next.result.tryFailure(done.cause());
            } else {
                run(kind, next);
            }
        }
    }

    /** Removes all waiting calls after a failure. Otherwise removes the one that gets the turn, if there is one. */
    private synchronized List<Call> passTurn(Object kind, boolean hasFailed) {
        Line line = Objects.requireNonNull(lines.get(kind));
        if (!hasFailed && !line.waiting.isEmpty()) {
            return List.of(line.waiting.remove());
        }
        List<Call> failed = new ArrayList<>(line.waiting);
        line.waiting.clear();
        if (--line.running == 0) {
            lines.remove(kind);
        }
        return failed;
    }
}
