package dev.rondo.server.keyspace;

import dev.rondo.server.jvm.EstimatedSum;
import java.util.concurrent.atomic.LongAdder;

/**
 * The memory limit for the tombstones of all slots of a node. Each thread that deletes keys may exceed it by 0.2 %, so
 * that event loops need no common counter. Thread-safe.
 */
public final class TombstoneBudget {
    /** Bytes of a tombstone besides its key, with its share of the log's free space. */
    private static final int OVERHEAD_BYTES = 48;

    private static final long MAX_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 6);
    private static final int STEPS = 1024;

    private final long maxBytes;
    private final EstimatedSum bytes;
    private final LongAdder dropped = new LongAdder();
    private volatile boolean othersMayHaveMore;

    public TombstoneBudget() {
        this(MAX_BYTES);
    }

    /** Creates a budget with a limit of {@code maxBytes}. */
    public TombstoneBudget(long maxBytes) {
        this.maxBytes = maxBytes;
        this.bytes = new EstimatedSum(Math.max(1, maxBytes / STEPS));
    }

    /**
     * Sets whether another node, such as an unreachable one, may hold keys that are unknown here and bring them back.
     * While this is possible, slots also remember the deletion of keys that they don't have.
     */
    public void othersMayHaveMore(boolean may) {
        othersMayHaveMore = may;
    }

    /** Whether another node may bring back keys that are unknown here; see {@link #othersMayHaveMore}. */
    public boolean mayOthersHaveMore() {
        return othersMayHaveMore;
    }

    /** What the tombstone of a key counts. */
    static long bytesOf(int keyLength) {
        return (long) keyLength + OVERHEAD_BYTES;
    }

    /** Whether the tombstone of a key would fit if there were no other. */
    boolean canHold(int keyLength) {
        return bytesOf(keyLength) <= maxBytes;
    }

    void took(int keyLength) {
        bytes.add(bytesOf(keyLength));
    }

    void gave(int keyLength) {
        bytes.add(-bytesOf(keyLength));
    }

    /** Counts tombstones that were dropped early for lack of memory. */
    public void droppedEarly(int tombstones) {
        dropped.add(tombstones);
    }

    /** Whether the limit is exceeded, so that a slot with a new tombstone drops its oldest ones. */
    boolean isOverfull() {
        return bytes.estimate() > maxBytes;
    }

    /**
     * Whether the oldest tombstones of the node should be dropped soon. This leaves room for slots that have only new
     * ones.
     */
    public boolean needsTrimming() {
        return bytes.exact() > maxBytes / 2;
    }

    /** Bytes in use. */
    public long bytes() {
        return bytes.exact();
    }

    /** Number of tombstones that were dropped early for lack of memory. A split may undo each of these deletions. */
    public long dropped() {
        return dropped.sum();
    }
}
