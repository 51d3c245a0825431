package dev.rondo.server.replication.fullsync;

import dev.rondo.server.replication.digest.DigestComparison;
import java.util.concurrent.atomic.LongAdder;

/** Statistics about the syncs that this node has sent to other nodes since the start. Thread-safe. */
public final class SyncStats {
    /** Slots that were sent as a whole. */
    public final LongAdder fullSlots = new LongAdder();
    /** Slots that were compared first, so that only the differences were sent, if any. */
    public final LongAdder partialSlots = new LongAdder();
    /** Bytes of entries and deletions that were sent. */
    public final LongAdder sentBytes = new LongAdder();
    /** Approximate bytes of entries that were not sent because the replica had them. */
    public final LongAdder equalBytes = new LongAdder();

    /** Slots that needed no comparison, because the position of the replica was known. */
    public final LongAdder continuedSlots = new LongAdder();

    /** Values that were sent in pieces. */
    public final LongAdder largeValues = new LongAdder();

    /** Full syncs that were given up because of an error. Their replicas ask again. */
    public final LongAdder failedSlots = new LongAdder();

    /** Counts a complete full sync. */
    void synced(FullSync sync) {
        DigestComparison comparison = sync.comparison;
        if (sync.request.term() != null) {
            continuedSlots.increment();
        } else if (comparison == null) {
            fullSlots.increment();
        } else {
            partialSlots.increment();
            equalBytes.add(comparison.equalBytes);
        }
    }
}
