package dev.rondo.server.bootstrap.process;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Heap;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.NodeMemory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends a node that has run out of heap: if it could not apply a write of its cluster, or if the heap stays exhausted. A
 * single failed request is no reason, or any client could end the node.
 *
 * <p>An {@link OutOfMemoryError} can hit any thread, and libraries swallow it. So this class does not wait for one,
 * but tests the heap twice a second.
 */
public final class HeapWatch implements AutoCloseable {
    /** Why the node ends. Made in advance, while there is memory. */
    public static final String SENTENCE = "this node stops, because it has run out of memory in its heap of "
            + (Runtime.getRuntime().maxMemory() >> 20) + " MB; give it more memory, or store less";

    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** The number of tests in a row that must fail. A request that has failed gives its memory back sooner. */
    private static final int MAX_FAILURES = 4;

    private static final long MIN_FREE_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 100);
    /** The reserve is bounded, because three large regions for each of several nodes would fill a small heap. */
    private static final long MAX_RESERVE_BYTES =
            Math.max(3 << 20, Runtime.getRuntime().maxMemory() / 20);
    /** G1 puts new objects only into empty regions. So the reserve is one array, which has regions of its own. */
    private static final int RESERVE_BYTES =
            (int) Math.min(MAX_RESERVE_BYTES, Math.max(2 << 20, ObjectSize.lengthFilling(3)));
    /** What a step of the end needs. The reserve must be enough, whatever the size of the heap. */
    private static final long STEP_BYTES = Math.min(MIN_FREE_BYTES, 512 << 10);

    private final NodeRuntime runtime;
    private final NodeMemory memory;
    private final Heap.Probe probe;
    private volatile @Nullable Worker worker;
    private volatile Runnable end;
    private volatile boolean isClosed;
    private volatile boolean isEnding;

    @SuppressWarnings("UnusedVariable") // it only keeps memory for the end
    private byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    private int failures; // confined to the worker

    /** @param end runs at most once, after a little memory was freed for it */
    public HeapWatch(NodeRuntime runtime, NodeMemory memory, Runnable end) {
        this.runtime = runtime;
        this.probe = runtime.heap().newProbe();
        this.memory = memory;
        this.end = end;
    }

    /** Replaces the action that ends the node. */
    public void endBy(Runnable other) {
        end = other;
    }

    public void start() {
        // The first use of a class needs memory, so it must not come when the heap is full.
        mustEnd();
        runtime.pause(0);
        worker = runtime.start("heap-watch", this::step);
    }

    private long step() {
        if (isClosed) {
            return Agent.END;
        }
        if (mustEnd()) {
            isEnding = true;
            reserve = null;
            end.run();
            return Agent.END;
        }
        failures = probe.lacks(MIN_FREE_BYTES) ? failures + 1 : 0;
        return failures == MAX_FAILURES ? 0 : PERIOD_NS;
    }

    /** Whether this watch has decided that the node ends. */
    public boolean isEnding() {
        return isEnding;
    }

    /**
     * Runs a step of the end if there is memory. Other threads of the JVM may have taken what was freed for the end.
     * Libraries would swallow the error then, so this method tests the heap first. Only the action that ends the node
     * may call it.
     *
     * @return false, after a pause, if the step has lacked memory and must be repeated
     */
    public boolean tryToRun(Runnable step) {
        try {
            if (!probe.lacks(STEP_BYTES)) {
                step.run();
                return true;
            }
        } catch (OutOfMemoryError e) {
            // The caller repeats the step.
        }
        runtime.pause(PERIOD_NS);
        return false;
    }

    private boolean mustEnd() {
        return memory.hasRunOut() || failures == MAX_FAILURES;
    }

    @Override
    public void close() {
        isClosed = true;
        reserve = null;
        Worker running = worker;
        if (running != null) {
            running.wake();
        }
    }
}
