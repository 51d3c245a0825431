package dev.rondo.raft.node;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.core.RaftOptions;
import java.time.Duration;

/**
 * The settings of all groups of a node.
 *
 * @param groups the number of groups in the cluster. They are numbered from 0
 * @param tick the unit of the times in {@code raft}
 * @param keptLogBytes the size of a group's applied entries that stay in memory. Older ones are read from the store
 *     when they are needed again
 * @param maxUnappliedBytes the size of a group's committed entries that may wait for the machine. Above that, the
 *     member takes no more entries. The same limit applies to {@link LeaderTerm#isBacklogFull}
 */
public record NodeOptions(int groups, Duration tick, RaftOptions raft, long keptLogBytes, int maxUnappliedBytes) {
    private static final Duration TICK = Duration.ofMillis(50);

    /** The upper bound of both limits on the log in memory. */
    private static final long MAX_LOG_BYTES = 16L << 20;

    /** Neither limit exceeds this part of the heap. */
    private static final int HEAP_FRACTION = 32;

    /** The unapplied entries of all groups together take at most this part of the heap. */
    private static final int UNAPPLIED_HEAP_FRACTION = 4;

    private static final int MIN_BATCH_BYTES = 64 << 10;

    /** A recovery must leave time for several elections, and for a short stall of the member that has the entries. */
    private static final int MIN_RECOVERY_TICKS = 100;

    private static final int RECOVERY_ELECTIONS = 4;

    public NodeOptions {
        if (groups < 1 || tick.toNanos() < 1 || keptLogBytes < 0 || maxUnappliedBytes < 1) {
            throw new IllegalArgumentException("impossible options");
        }
    }

    /** The options of a node with this heap. */
    public static NodeOptions of(int groups, Acknowledgement acknowledgement, long heapBytes) {
        long logBytes = Math.min(MAX_LOG_BYTES, heapBytes / HEAP_FRACTION);
        int unappliedBytes = (int) Math.min(logBytes, heapBytes / UNAPPLIED_HEAP_FRACTION / groups);
        RaftOptions raft = RaftOptions.DEFAULT.with(acknowledgement, MIN_RECOVERY_TICKS);
        return new NodeOptions(groups, TICK, raft, logBytes / groups, unappliedBytes);
    }

    /** The same options with another minimum time without a leader before an election. It is rounded up to ticks. */
    public NodeOptions withElectionTimeout(Duration timeout) {
        int ticks = Math.toIntExact(timeout.plus(tick).minusNanos(1).dividedBy(tick));
        int recoveryTicks = Math.max(raft.recoveryTicks(), RECOVERY_ELECTIONS * ticks);
        RaftOptions changed = raft.withElectionTicks(ticks).with(raft.acknowledgement(), recoveryTicks);
        return new NodeOptions(groups, tick, changed, keptLogBytes, maxUnappliedBytes);
    }

    /** The size of an entry, unless a single record is larger. Each group that this node leads keeps such a block. */
    int maxBatchBytes() {
        return (int) Math.min(raft.maxMessageBytes(), Math.max(MIN_BATCH_BYTES, keptLogBytes));
    }

    /** The size of one read from the store. After a start, all groups read at once. */
    long readBytes() {
        return Math.min(raft.windowBytes(), Math.max(raft.maxMessageBytes(), keptLogBytes));
    }
}
