package dev.rondo.raft.node;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.core.RaftOptions;
import java.time.Duration;

/**
 * Settings that are the same on all nodes of a cluster.
 *
 * @param groups the number of groups in the cluster. They are numbered from 0
 * @param tick the unit of the times in {@code raft}
 * @param keptLogBytes the size of a group's entries before a checkpoint that stay in memory. A follower that is behind
 *     by less needs no checkpoint
 * @param maxUnappliedBytes the size of a group's committed entries that may wait for the machine. Above that, the
 *     member takes no more entries. The same limit applies to {@link LeaderTerm#isBacklogFull}
 * @param isLogOnDisk whether applied entries leave the memory when the log exceeds {@code keptLogBytes} there. They
 *     are read from the store when they are needed again
 * @param tracksFollowers whether each {@link LeaderTerm} learns how far its followers are
 */
public record NodeOptions(
        int groups,
        Duration tick,
        RaftOptions raft,
        long keptLogBytes,
        int maxUnappliedBytes,
        boolean isLogOnDisk,
        boolean tracksFollowers) {
    /** How many full messages may wait for the machine, unless the caller sets a limit. */
    private static final int UNAPPLIED_MESSAGES = 64;
    /** With one group, each of the limits on the log in memory is at most this part of the heap. */
    private static final int HEAP_FRACTION = 32;
    /** A recovery must leave time for several elections, and for a short stall of the member that has the entries. */
    private static final int MIN_RECOVERY_TICKS = 100;

    private static final int RECOVERY_ELECTIONS = 4;

    public static final NodeOptions DEFAULT = new NodeOptions(64, Duration.ofMillis(50), RaftOptions.DEFAULT, 1L << 20);

    public NodeOptions {
        if (groups < 1 || tick.toNanos() < 1 || keptLogBytes < 0 || maxUnappliedBytes < 1) {
            throw new IllegalArgumentException("impossible options");
        }
    }

    /** Options for groups with their whole logs in memory. */
    public NodeOptions(int groups, Duration tick, RaftOptions raft, long keptLogBytes, int maxUnappliedBytes) {
        this(
                groups,
                tick,
                raft,
                keptLogBytes,
                maxUnappliedBytes,
                false,
                raft.acknowledgement().isBeforeSync());
    }

    public NodeOptions(int groups, Duration tick, RaftOptions raft, long keptLogBytes) {
        this(groups, tick, raft, keptLogBytes, UNAPPLIED_MESSAGES * raft.maxMessageBytes());
    }

    /** Options for a node that has all its data in one group. */
    public static NodeOptions ofOneGroup(Acknowledgement acknowledgement, long heapBytes) {

        int bytes = (int) Math.min(DEFAULT.maxUnappliedBytes, heapBytes / HEAP_FRACTION);
        return new NodeOptions(
                1, DEFAULT.tick, DEFAULT.raft.with(acknowledgement, MIN_RECOVERY_TICKS), bytes, bytes, true, true);
    }

    /** The same options with another minimum time without a leader before an election. It is rounded up to ticks. */
    public NodeOptions withElectionTimeout(Duration timeout) {
        int ticks = Math.toIntExact(timeout.plus(tick).minusNanos(1).dividedBy(tick));
        int recoveryTicks = raft.recoveryTicks() == 0 ? 0 : Math.max(raft.recoveryTicks(), RECOVERY_ELECTIONS * ticks);
        RaftOptions changed = raft.withElectionTicks(ticks).with(raft.acknowledgement(), recoveryTicks);
        return new NodeOptions(groups, tick, changed, keptLogBytes, maxUnappliedBytes, isLogOnDisk, tracksFollowers);
    }
}
