package dev.rondo.raft.node;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link RaftNode} on a thread of its own. */
public final class RaftThread implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RaftThread.class);

    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final NodeRuntime runtime;
    private final RaftNode node;
    private volatile @Nullable Worker worker;

    /** The node handles no messages or tasks before {@link #start}. */
    public RaftThread(NodeRuntime runtime, RaftNode node) {
        this.runtime = runtime;
        this.node = node;
    }

    /** Must be called at most once. */
    public void start() {
        Worker started = runtime.start("raft", this::step);
        worker = started;
        node.wakeBy(started::wake);
    }

    private long step() {
        if (node.isStopped()) {
            return Agent.END;
        }
        return node.run() || node.isStopped() ? 0 : node.idleNs();
    }

    /** Stops the node, and waits until the thread has ended. A write to the disk may still go on. */
    @Override
    public void close() {
        node.stop();
        Worker running = worker;
        // The machine calls this method on the raft thread.
        if (running != null && !running.isCurrent() && !running.awaitEnd(CLOSE_TIMEOUT_NS)) {
            log.warn("The raft thread has not ended yet");
        }
    }
}
