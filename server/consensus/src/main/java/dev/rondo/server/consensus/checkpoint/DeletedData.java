package dev.rondo.server.consensus.checkpoint;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntToLongFunction;

/**
 * Tracks how much data each group has lost since its last checkpoint. A restart brings that data back until the log is
 * replayed. All groups do so at the same time, so they could need more memory than the node ever had. A single group
 * can't, because it only passes through states that it has had. Thread-safe.
 */
final class DeletedData {
    /** Small changes are measured after so many calls, since growth in one group can hide a deletion in another. */
    private static final int MAX_SKIPPED = 10;

    private final IntToLongFunction dataBytes;
    private final long maxBytes;
    private final long[] presentBytes;
    private final long[] peakBytes; // since the last checkpoint
    private long seenDataBytes;
    private long seenLogBytes;
    private int skipped;

    /** @param maxBytes for all groups together */
    DeletedData(int groups, IntToLongFunction dataBytes, long maxBytes) {
        this.dataBytes = dataBytes;
        this.maxBytes = maxBytes;
        this.presentBytes = new long[groups];
        this.peakBytes = new long[groups];
    }

    /**
     * The groups that need a checkpoint to forget deleted data. Must be called several times a second.
     *
     * @param logBytes the size of all logs, which changes with each write
     */
    synchronized BitSet dueGroups(long allDataBytes, long logBytes) {
        measureIfChanged(allDataBytes, logBytes);
        BitSet due = new BitSet();
        long deletedBytes = 0;
        for (int group = 0; group < peakBytes.length; group++) {
            peakBytes[group] = Math.max(peakBytes[group], presentBytes[group]);
            long bytes = peakBytes[group] - presentBytes[group];
            due.set(group, bytes > maxBytes / peakBytes.length);
            deletedBytes += bytes;
        }
        return deletedBytes > maxBytes && peakBytes.length > 1 ? due : new BitSet();
    }

    /** A measurement reads all slots, so it waits until the changes matter. */
    private void measureIfChanged(long allDataBytes, long logBytes) {
        long changedBytes = Math.abs(allDataBytes - seenDataBytes) + Math.abs(logBytes - seenLogBytes);
        if (changedBytes > maxBytes / peakBytes.length || changedBytes > 0 && ++skipped > MAX_SKIPPED) {
            skipped = 0;
            seenDataBytes = allDataBytes;
            seenLogBytes = logBytes;
            Arrays.setAll(presentBytes, dataBytes);
        }
    }

    /** Called when a group has a new checkpoint, which began with data of this size. */
    synchronized void checkpointed(int group, long bytes) {
        peakBytes[group] = bytes;
        presentBytes[group] = dataBytes.applyAsLong(group);
    }
}
