package dev.rondo.server.replication.state;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.replication.stream.StreamSettings;

/**
 * The limits and delays of replication.
 *
 * @param journal receives every change of a slot, as the replicas do
 * @param chunkBytes approximate number of bytes that are sent under one hold of a slot's lock
 * @param backlogBytes a peer with this many bytes to apply gets no more chunks until it has caught up
 * @param handoverBacklogBytes a peer with more bytes to apply gets no slots handed over until it has caught up
 * @param bucketEntries approximate number of entries in each bucket of a {@code SlotDigest}. Fewer entries make digests
 *     longer. With more entries, more equal ones are sent along with one that differs.
 * @param maxParked maximum number of slots that wait for an answer from their new primaries. This limits the number of
 *     requests that wait with them.
 * @param applyThreads maximum number of threads that apply the records of one message
 */
public record ReplicationSettings(
        StreamSettings streams,
        Journal journal,
        int chunkBytes,
        long backlogBytes,
        long handoverBacklogBytes,
        int bucketEntries,
        int maxParked,
        int applyThreads) {
    /** The settings of a real node. */
    public static ReplicationSettings of(NodeRuntime runtime) {
        return new ReplicationSettings(
                StreamSettings.of(runtime),
                Journal.NONE,
                runtime.limit("sync-chunk-bytes", 64 * 1024, 128),
                runtime.limit("sync-backlog-bytes", 1 << 20, 4096),
                64 * 1024,
                8,
                64,
                1);
    }

    /** The same with another receiver of the changes, and another number of threads. */
    public ReplicationSettings with(Journal other, int threads) {
        return new ReplicationSettings(
                streams, other, chunkBytes, backlogBytes, handoverBacklogBytes, bucketEntries, maxParked, threads);
    }

    /** A key's value above this size is sent in pieces, because it alone would fill the backlog. */
    public long largeValueBytes() {
        return backlogBytes;
    }

    public NodeRuntime runtime() {
        return streams.runtime();
    }
}
