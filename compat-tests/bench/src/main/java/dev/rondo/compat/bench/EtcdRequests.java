package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/** The requests of one run against etcd. Each reply makes room for the next request. For one thread. */
final class EtcdRequests {
    static final int REPLY_TIMEOUT_S = 30;

    /** An election makes etcd refuse the requests of a moment. With more than this share, the result says nothing. */
    private static final double MAX_SHARE_REFUSED = 0.01;

    private record Reply(Supplier<CompletableFuture<?>> connection, long latencyNs, boolean isRefusal) {}

    private final int count;
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>(); // at most the requests in flight
    private int sent;
    private int refused;

    EtcdRequests(int count) {
        this.count = count;
    }

    /**
     * Sends all requests. The throughput of the result is that of answered requests.
     *
     * @param connections each sends one request when it is called
     * @param depth the requests in flight on each connection
     * @throws IllegalStateException if etcd does not answer, or refuses too many requests
     */
    Measurement run(List<Supplier<CompletableFuture<?>>> connections, int depth) {
        Histogram latenciesNs = new Histogram(3);
        long beganNs = System.nanoTime();
        for (int i = 0; i < depth; i++) {
            connections.forEach(this::send);
        }
        for (int i = 0; i < count; i++) {
            Reply reply = nextReply();
            latenciesNs.recordValue(reply.latencyNs);
            refused += reply.isRefusal ? 1 : 0;
            send(reply.connection);
        }
        if (refused > count * MAX_SHARE_REFUSED) {
            throw new IllegalStateException("etcd refused " + refused + " of " + count + " requests");
        }
        return new Measurement(
                (count - refused) * 1e9 / (System.nanoTime() - beganNs),
                latenciesNs.getValueAtPercentile(50) / 1e6,
                latenciesNs.getValueAtPercentile(99) / 1e6);
    }

    private void send(Supplier<CompletableFuture<?>> connection) {
        if (sent < count) {
            sent++;
            long sentNs = System.nanoTime();
            connection
                    .get()
                    .whenComplete((answer, failure) ->
                            replies.add(new Reply(connection, System.nanoTime() - sentNs, failure != null)));
        }
    }

    private Reply nextReply() {
        try {
            Reply reply = replies.poll(REPLY_TIMEOUT_S, TimeUnit.SECONDS);
            if (reply == null) {
                throw new IllegalStateException("etcd sent no reply for " + REPLY_TIMEOUT_S + " s");
            }
            return reply;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** The number of requests that etcd has refused. */
    int refused() {
        return refused;
    }
}
