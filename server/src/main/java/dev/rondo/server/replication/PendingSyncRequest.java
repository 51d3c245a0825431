package dev.rondo.server.replication;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.Slot;
import org.jspecify.annotations.Nullable;

/** This node's request to sync one slot, until the primary has answered it. */
final class PendingSyncRequest {
    final Slot slot;
    final NodeId primary;
    final long number;

    volatile boolean isOver; // answered, replaced or useless
    long sequence; // this field and the next ones are guarded by the slot's lock
    long version;

    @Nullable Term term;

    boolean hasReplica; // the answer relies on the slot's entries
    boolean isSent;
    long sentAtNs;
    long patienceNs;
    int buckets;
    int bytes; // this field and the next ones are confined to the sync thread
    int attempts;
    long cursor;

    @Nullable Digest digest;

    PendingSyncRequest(Slot slot, NodeId primary, long number, long patienceNs) {
        this.slot = slot;
        this.primary = primary;
        this.number = number;
        this.patienceNs = patienceNs;
    }

    SyncRequest as(SyncRequest.Form form) {
        boolean hasDigest = form == SyncRequest.Form.DIGEST;
        boolean hasTerm = form == SyncRequest.Form.POSITION;
        return new SyncRequest(
                slot.index(),
                hasDigest || hasTerm ? number : 0,
                sequence,
                version,
                form,
                hasTerm ? term : null,
                hasDigest ? digest : null);
    }
}
