package dev.rondo.server.consensus;

import dev.rondo.server.raft.node.NodeOptions;

/**
 * How much memory the logs of a node's groups may take before checkpoints shorten them. Immutable.
 *
 * @param totalBytes for all groups together
 */
record LogBudget(long totalBytes) {
    /** The size of a group's log that always causes a checkpoint. */
    private static final long MAX_GROUP_BYTES = 8L << 20;
    /** How much longer a log may get while its last checkpoint is copied. A new one lets the copy begin again. */
    private static final int TIMES_WHILE_COPIED = 8;

    /** An eighth of the heap of this JVM. */
    static LogBudget ofHeap() {
        return new LogBudget(Runtime.getRuntime().maxMemory() / 8);
    }

    private long shareBytes() {
        return Math.min(MAX_GROUP_BYTES, totalBytes / SlotGroups.GROUPS);
    }

    /**
     * The size above which a group needs a checkpoint. A busy group may exceed its share while others leave room.
     *
     * @param usedBytes the size of all logs
     * @param isCopied whether another node copies the group's last checkpoint
     */
    long maxGroupBytes(long usedBytes, boolean isCopied) {
        long bytes = usedBytes > totalBytes ? shareBytes() : MAX_GROUP_BYTES;
        return isCopied ? TIMES_WHILE_COPIED * bytes : bytes;
    }

    /** The default options, except that a checkpoint leaves at most a quarter of a group's share in the log. */
    NodeOptions options() {
        NodeOptions usual = NodeOptions.DEFAULT;
        long keptBytes = Math.min(usual.keptLogBytes(), shareBytes() / 4);
        return new NodeOptions(usual.groups(), usual.tick(), usual.raft(), keptBytes);
    }
}
