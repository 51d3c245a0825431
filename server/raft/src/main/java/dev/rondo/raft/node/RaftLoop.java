package dev.rondo.raft.node;

import dev.rondo.runtime.NodeRuntime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link RaftNode} on an event loop. If that loop also carries the node's messages, a message and its answer
 * need no change of thread. Such a change costs more than most messages.
 */
public final class RaftLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftLoop.class);
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final NodeRuntime runtime;
    private final RaftNode node;
    private final ScheduledExecutorService loop;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean isStarted;
    private volatile @Nullable Thread stepping; // null between two steps

    /** The times of the timers that are set, the earliest first. Confined to the loop. */
    private final Deque<Long> timersNs = new ArrayDeque<>();

    /**
     * The node handles no messages or tasks before {@link #start}.
     *
     * @param loop has one thread, and must outlive {@link #close}
     */
    public RaftLoop(NodeRuntime runtime, RaftNode node, ScheduledExecutorService loop) {
        this.runtime = runtime;
        this.node = node;
        this.loop = loop;
    }

    /** Must be called at most once. */
    public void start() {
        isStarted = true;
        node.wakeBy(this::wake);
    }

    private void wake() {
        if (isWoken.get() || !isWoken.compareAndSet(false, true)) {
            return;
        }
        try {
            loop.execute(() -> {
                isWoken.set(false); // before the step looks for work, so that no later task is missed
                step();
            });
        } catch (RejectedExecutionException | OutOfMemoryError e) { // the next timer or task tries again
            isWoken.set(false);
        }
    }

    private void step() {
        stepping = Thread.currentThread();
        try {
            node.run();
        } finally {
            stepping = null;
        }
        if (node.isStopped()) {
            ended.countDown();
        } else {
            stepAt(node.nextRunNs());
        }
    }

    /** A timer also suits work that is due now: unlike a task, it lets the loop look at its sockets first. */
    private void stepAt(long atNs) {
        if (timersNs.isEmpty() || atNs - timersNs.element() < 0) {
            try {
                loop.schedule(this::timerEnded, atNs - runtime.nanoTime(), TimeUnit.NANOSECONDS);
                timersNs.addFirst(atNs);
            } catch (OutOfMemoryError e) { // without a timer, the node would neither tick nor campaign
                wake();
            }
        }
    }

    private void timerEnded() {
        timersNs.poll();
        step();
    }

    /** Stops the node, and waits until it has ended. A write to the disk may still go on. */
    @Override
    public void close() {
        node.stop();
        boolean isCalledByMachine = Thread.currentThread().equals(stepping);
        if (isStarted && !isCalledByMachine && !runtime.awaitUninterruptibly(ended::await, CLOSE_TIMEOUT_NS)) {
            log.warn("The raft thread has not ended yet");
        }
    }
}
