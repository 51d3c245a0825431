package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.server.stats.Guard;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends large messages, which the bus must not lose in part. That can block, so each receiver has its own thread. A
 * message is dropped if too much waits for its receiver. Thread-safe.
 */
final class LargeMessages implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LargeMessages.class);
    private static final long MAX_WAITING_BYTES = 64L << 20;
    private static final int IDLE_S = 10;

    /** The thread and the waiting messages of a receiver. */
    private static final class Queue {
        final ThreadPoolExecutor thread;
        final AtomicLong waitingBytes = new AtomicLong();

        Queue(ThreadFactory threads) {
            thread = new ThreadPoolExecutor(1, 1, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
            thread.allowCoreThreadTimeOut(true);
        }
    }

    private final ThreadFactory threads;
    private final Map<NodeId, Queue> queues = new ConcurrentHashMap<>();

    /** Creates an object without threads. */
    LargeMessages(ThreadFactory threads) {
        this.threads = threads;
    }

    /**
     * Lets the receiver's thread send a message.
     *
     * @param sizeBytes about its size
     * @param sending makes the message and sends it; may block
     */
    void send(NodeId to, long sizeBytes, Runnable sending) {
        Queue queue = queues.computeIfAbsent(to, node -> new Queue(threads));
        if (queue.waitingBytes.get() > MAX_WAITING_BYTES) {
            return;
        }
        queue.waitingBytes.addAndGet(sizeBytes);
        try {
            queue.thread.execute(() -> {
                Guard.run(log, "A large message can't be sent", sending);
                queue.waitingBytes.addAndGet(-sizeBytes);
            });
        } catch (RejectedExecutionException e) { // the node stops
            queue.waitingBytes.addAndGet(-sizeBytes);
        }
    }

    @Override
    public void close() {
        queues.values().forEach(queue -> queue.thread.shutdownNow());
    }
}
