package dev.rondo.server.cluster.raft.checkpoint;

import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.MemoryUse;
import java.util.BitSet;

/**
 * Tracks how much data each group has lost since its last checkpoint. A restart brings that data back until the log is
 * replayed. All groups do so at the same time, so they could need more memory than the node ever had. Thread-safe.
 */
final class DeletedData {
    private final Keyspace keyspace;
    private final long maxBytes;
    private final long[] presentBytes = new long[SlotGroups.GROUPS];
    private final long[] peakBytes = new long[SlotGroups.GROUPS]; // since the last checkpoint
    private long seenDataBytes;
    private long seenLogBytes;

    /** @param maxBytes for all groups together */
    DeletedData(Keyspace keyspace, long maxBytes) {
        this.keyspace = keyspace;
        this.maxBytes = maxBytes;
    }

    /** The groups that need a checkpoint to forget deleted data. Must be called several times a second. */
    synchronized BitSet dueGroups() {
        MemoryUse memory = keyspace.memory();
        boolean isIdle = memory.dataBytes() == seenDataBytes && memory.logBytes() == seenLogBytes;
        seenDataBytes = memory.dataBytes();
        seenLogBytes = memory.logBytes();
        BitSet due = new BitSet();
        long deletedBytes = 0;
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            if (!isIdle) {
                presentBytes[group] = bytesOf(group);
            }
            peakBytes[group] = Math.max(peakBytes[group], presentBytes[group]);
            long bytes = peakBytes[group] - presentBytes[group];
            due.set(group, bytes > maxBytes / SlotGroups.GROUPS);
            deletedBytes += bytes;
        }
        return deletedBytes > maxBytes ? due : new BitSet();
    }

    /** The present size of a group's data. */
    long bytesOf(int group) {
        return SlotGroups.bytes(keyspace, group);
    }

    /** Called when a group has a new checkpoint, which began with data of this size. */
    synchronized void checkpointed(int group, long bytes) {
        peakBytes[group] = bytes;
    }
}
