package dev.rondo.server.cluster.raft.checkpoint;

import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Tracks how much data each group has lost since its last checkpoint. A restart brings that data back until the log is
 * replayed. All groups do so at the same time, so they could need more memory than the node ever had. Thread-safe.
 */
final class DeletedData {
    /** Small changes are measured after so many calls, since growth in one group can hide a deletion in another. */
    private static final int MAX_SKIPPED = 10;

    private final Keyspace keyspace;
    private final long maxBytes;
    private final long[] presentBytes = new long[SlotGroups.GROUPS];
    private final long[] peakBytes = new long[SlotGroups.GROUPS]; // since the last checkpoint
    private long seenDataBytes;
    private long seenLogBytes;
    private int skipped;

    /** @param maxBytes for all groups together */
    DeletedData(Keyspace keyspace, long maxBytes) {
        this.keyspace = keyspace;
        this.maxBytes = maxBytes;
    }

    /** The groups that need a checkpoint to forget deleted data. Must be called several times a second. */
    synchronized BitSet dueGroups() {
        measureIfChanged();
        BitSet due = new BitSet();
        long deletedBytes = 0;
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            peakBytes[group] = Math.max(peakBytes[group], presentBytes[group]);
            long bytes = peakBytes[group] - presentBytes[group];
            due.set(group, bytes > maxBytes / SlotGroups.GROUPS);
            deletedBytes += bytes;
        }
        return deletedBytes > maxBytes ? due : new BitSet();
    }

    /** A measurement reads all slots, so it waits until the changes matter. */
    private void measureIfChanged() {
        NodeMemory memory = keyspace.memory();
        long changedBytes = Math.abs(memory.usage().dataBytes() - seenDataBytes)
                + Math.abs(memory.usage().logBytes() - seenLogBytes);
        if (changedBytes > maxBytes / SlotGroups.GROUPS || changedBytes > 0 && ++skipped > MAX_SKIPPED) {
            skipped = 0;
            seenDataBytes = memory.usage().dataBytes();
            seenLogBytes = memory.usage().logBytes();
            Arrays.setAll(presentBytes, this::bytesOf);
        }
    }

    /** The present size of a group's data. */
    long bytesOf(int group) {
        return SlotGroups.bytes(keyspace, group);
    }

    /** Called when a group has a new checkpoint, which began with data of this size. */
    synchronized void checkpointed(int group, long bytes) {
        peakBytes[group] = bytes;
        presentBytes[group] = bytesOf(group);
    }
}
