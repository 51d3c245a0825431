package dev.rondo.server.consensus.placement;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.commit.CommitMode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The groups that this node leads and serves. Changed by the raft thread, read by all threads. */
public final class ServedGroups {
    /** Writes wait this long for a full disk. Often they have only outrun the checkpoint that makes room. */
    private static final long DISK_WAIT_NS = TimeUnit.SECONDS.toNanos(3);

    private final AtomicReferenceArray<@Nullable LeaderTerm> terms = new AtomicReferenceArray<>(SlotGroups.GROUPS);
    private final AtomicLong fullLogs = new AtomicLong(); // a bit for each group
    private volatile long withoutDisk; // the same
    private volatile long awaitingDisk; // the same
    private long withoutDiskSinceNs;
    private volatile long capacityBytes = Long.MAX_VALUE;
    private final LongAdder diskRefusals = new LongAdder();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder endedTerms = new LongAdder();

    /** Sets whether a group's log is too large for further writes. Returns whether that is a change. */
    public boolean markFull(int group, boolean isFull) {
        long bit = 1L << group;
        long before = fullLogs.getAndUpdate(bits -> isFull ? bits | bit : bits & ~bit);
        return ((before & bit) != 0) != isFull;
    }

    /**
     * Sets the groups that take no writes because of full disks, a bit for each. Their writes first {@linkplain
     * #awaitsDisk wait}, and are then refused. One thread calls it regularly. Returns whether anything changes.
     */
    public boolean markWithoutDisk(long groups, long nowNs) {
        if ((withoutDisk | awaitingDisk) == 0) {
            withoutDiskSinceNs = nowNs;
        }
        long awaiting = nowNs - withoutDiskSinceNs < DISK_WAIT_NS ? groups : 0;
        long refusing = groups & ~awaiting;
        boolean changes = refusing != withoutDisk || awaiting != awaitingDisk;
        withoutDisk = refusing;
        awaitingDisk = awaiting;
        return changes;
    }

    /** Whether the writes of a group must be held back, because a disk has just become full. */
    public boolean awaitsDisk(int group) {
        return (awaitingDisk & (1L << group)) != 0;
    }

    /** See {@link CommitMode#diskCapacityBytes}. */
    public long capacityBytes() {
        return capacityBytes;
    }

    public void capacityBytes(long bytes) {
        capacityBytes = bytes;
    }

    /** The number of requests that were refused because of full disks. */
    public long diskRefusals() {
        return diskRefusals.sum();
    }

    /** Whether a request would get a {@link #refusal}. Counts nothing. */
    public boolean refuses(int group) {
        return ((withoutDisk | fullLogs.get()) & (1L << group)) != 0;
    }

    /** The error for a request that the group's log has no room for; otherwise null. Counts the error. */
    public @Nullable String refusal(int group) {
        if ((withoutDisk & (1L << group)) != 0) {
            diskRefusals.increment();
            return CommitMode.DISK_FULL;
        }
        boolean isFull = (fullLogs.get() & (1L << group)) != 0;
        if (isFull) {
            refusals.increment();
        }
        return isFull ? CommitMode.LOG_FULL : null;
    }

    /** The number of requests that were refused because of a full log. */
    public long refusals() {
        return refusals.sum();
    }

    public void begin(int group, LeaderTerm term) {
        terms.set(group, term);
    }

    /** Notes that this node does not serve a group. */
    public void end(int group) {
        if (terms.getAndSet(group, null) != null) {
            endedTerms.increment();
        }
    }

    /** How often this node has stopped serving a group, after a handover or the loss of its majority. */
    public long endedTerms() {
        return endedTerms.sum();
    }

    /** The present term of a group; null if this node does not serve it. */
    public @Nullable LeaderTerm of(int group) {
        return terms.get(group);
    }

    /** A group that this node serves; -1 if there is none. */
    public int any() {
        for (int group = 0; group < terms.length(); group++) {
            if (terms.get(group) != null) {
                return group;
            }
        }
        return -1;
    }

    /** The size of all changes that no majority has yet. */
    public long waitingBytes() {
        long bytes = 0;
        for (int group = 0; group < terms.length(); group++) {
            LeaderTerm term = terms.get(group);
            bytes += term == null ? 0 : term.waitingBytes();
        }
        return bytes;
    }
}
