package dev.rondo.server.cluster.raft.checkpoint;

import dev.rondo.raft.node.NodeOptions;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.jvm.Sizing;

/**
 * How much memory the logs of a node's groups may take before checkpoints shorten them. Immutable.
 *
 * @param totalBytes for all groups together
 */
public record RaftLogBudget(long totalBytes) {
    /** The size of a group's log that causes a checkpoint, unless its checkpoints are large. */
    private static final long MAX_GROUP_BYTES = 8L << 20;
    /** How much longer a log may get while another node needs it. After a checkpoint, that node needs all keys. */
    private static final int TIMES_WHILE_NEEDED = 8;

    private static final int HEAP_DIVISOR = 8;
    /** A small maxmemory leaves this budget. With less, groups would write checkpoints all the time. */
    private static final long MIN_BYTES = 64L << 20;

    /** An eighth of the heap of this JVM. */
    public static RaftLogBudget ofHeap(NodeRuntime runtime) {
        int kilobytes = Math.toIntExact(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR >> 10);
        return new RaftLogBudget((long) runtime.limit("raft-logs-kilobytes", kilobytes, 128) << 10);
    }

    /**
     * The budget of a node with this maxmemory, which may be 0. Such a node is meant to use only a part of its heap.
     */
    RaftLogBudget forMaxmemory(long maxBytes) {
        long bytes = Math.max(MIN_BYTES, Sizing.heapFor(maxBytes) / HEAP_DIVISOR);
        return maxBytes > 0 && bytes < totalBytes ? new RaftLogBudget(bytes) : this;
    }

    /** Whether logs may grow for a voter that is away. They must not take the room of stored keys. */
    boolean mayAwaitVoters(long heapRoomBytes) {
        return heapRoomBytes > totalBytes / 4;
    }

    private long shareBytes() {
        return Math.min(MAX_GROUP_BYTES, totalBytes / SlotGroups.GROUPS);
    }

    /**
     * The size above which a group needs a checkpoint. A busy group may exceed its share while others leave room.
     * A log that another node needs may do so until all logs exceed the budget by half.
     *
     * <p>A checkpoint writes all keys of the group. With a fixed size, each write would cost more the more keys there
     * are. So a log may have half the size of its last checkpoint, while all logs take at most half of the budget.
     *
     * @param usedBytes the size of all logs
     * @param isNeeded whether a voter is away, or a node fetches the group's last checkpoint
     * @param checkpointBytes the size of that checkpoint; 0 if it is unknown
     */
    long maxGroupBytes(long usedBytes, boolean isNeeded, long checkpointBytes) {
        long bytes = usedBytes > totalBytes ? shareBytes() : MAX_GROUP_BYTES;
        boolean mayWait = isNeeded && usedBytes <= totalBytes + totalBytes / 2;
        long usualBytes = mayWait ? TIMES_WHILE_NEEDED * bytes : bytes;
        return usedBytes <= totalBytes / 2 ? Math.max(usualBytes, checkpointBytes / 2) : usualBytes;
    }

    /**
     * Whether a group's log must stop growing: all logs take twice the budget, and this one more than an equal part.
     * Such a group always needs a checkpoint.
     */
    boolean isFarExceeded(long usedBytes, long groupBytes) {
        return usedBytes > 2 * totalBytes && groupBytes > totalBytes / SlotGroups.GROUPS;
    }

    /**
     * The default options, with lower limits for a small budget. A checkpoint leaves at most a quarter of a group's
     * share in the log. The entries that wait for the machine take at most twice the budget in all groups together.
     */
    public NodeOptions options() {
        NodeOptions usual = NodeOptions.DEFAULT;
        long keptBytes = Math.min(usual.keptLogBytes(), shareBytes() / 4);
        int unappliedBytes = (int) Math.min(usual.maxUnappliedBytes(), 2 * totalBytes / SlotGroups.GROUPS);
        return new NodeOptions(usual.groups(), usual.tick(), usual.raft(), keptBytes, unappliedBytes);
    }
}
