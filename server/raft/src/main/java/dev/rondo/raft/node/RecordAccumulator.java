package dev.rondo.raft.node;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects a leader's records in the arrays that become its entries, like Kafka's {@code BatchAccumulator}. Consecutive
 * batches share a block, so ending a batch copies nothing. Not thread-safe.
 */
final class RecordAccumulator {
    /** The content of one entry. */
    record Batch(ByteBuffer bytes, int records) {}

    /** Blocks begin small and double, since most groups of a node may be idle. */
    private static final int FIRST_BLOCK_BYTES = 1024;

    private final int maxBatchBytes;
    private List<Batch> ended = new ArrayList<>();
    private byte[] block = {};
    private int start; // of the open batch, in the block
    private int end;
    private int records; // in the open batch

    /** @param maxBatchBytes the size of a batch, unless a single record is larger */
    RecordAccumulator(int maxBatchBytes) {
        this.maxBatchBytes = maxBatchBytes;
    }

    /** Adds a record to the open batch. If this throws, nothing was added. */
    void add(int sizeBytes, RecordEncoder encoder) {
        int neededBytes = Records.OVERHEAD_BYTES + sizeBytes;
        if (block.length - end < neededBytes) {
            endBatch();
            int usualBytes = Math.min(maxBatchBytes, Math.max(FIRST_BLOCK_BYTES, 2 * block.length));
            block = new byte[Math.max(neededBytes, usualBytes)];
            start = 0;
            end = 0;
        }
        end = Records.write(block, end, sizeBytes, encoder);
        records++;
    }

    /** Adds the result of {@link Records#entryOf} as a batch of its own. */
    void add(byte[] entry) {
        endBatch();
        ended.add(new Batch(ByteBuffer.wrap(entry), 1));
    }

    private void endBatch() {
        if (records > 0) {
            ended.add(new Batch(ByteBuffer.wrap(block, start, end - start), records));
            start = end;
            records = 0;
        }
    }

    /** Removes and returns all batches. */
    List<Batch> take() {
        endBatch();
        if (ended.isEmpty()) {
            return List.of();
        }
        List<Batch> taken = ended;
        ended = new ArrayList<>();
        return taken;
    }
}
