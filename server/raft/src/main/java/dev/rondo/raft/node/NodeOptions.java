package dev.rondo.raft.node;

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
 *     member takes no more entries
 */
public record NodeOptions(int groups, Duration tick, RaftOptions raft, long keptLogBytes, int maxUnappliedBytes) {
    /** How many full messages may wait for the machine, unless the caller sets a limit. */
    private static final int UNAPPLIED_MESSAGES = 64;

    public static final NodeOptions DEFAULT = new NodeOptions(64, Duration.ofMillis(50), RaftOptions.DEFAULT, 1L << 20);

    public NodeOptions {
        if (groups < 1 || tick.toNanos() < 1 || keptLogBytes < 0 || maxUnappliedBytes < 1) {
            throw new IllegalArgumentException("impossible options");
        }
    }

    public NodeOptions(int groups, Duration tick, RaftOptions raft, long keptLogBytes) {
        this(groups, tick, raft, keptLogBytes, UNAPPLIED_MESSAGES * raft.maxMessageBytes());
    }
}
