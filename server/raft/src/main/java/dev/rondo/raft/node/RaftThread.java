package dev.rondo.raft.node;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link RaftNode} on a thread of its own. */
public final class RaftThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftThread.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final RaftNode node;
    private final Thread thread = new Thread(this::work, "raft");

    /** The node handles no messages or tasks before {@link #start}. */
    public RaftThread(RaftNode node) {
        this.node = node;
        thread.setDaemon(true);
    }

    /** Must be called at most once. */
    public void start() {
        thread.start();
    }

    private void work() {
        while (!node.isStopped()) {
            if (!node.run()) {
                node.await();
            }
        }
    }

    /** Stops the node, and waits until the thread has ended. A write to the disk may still go on. */
    @Override
    public void close() {
        node.stop();
        if (Thread.currentThread() == thread) {
            return; // called by the machine
        }
        try {
            thread.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            log.warn("The raft thread has not ended yet");
        }
    }
}
