package dev.rondo.server.replication.state;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.protocol.Term;
import org.jspecify.annotations.Nullable;

/** This node's request to sync one slot, until the primary has answered it. */
public final class PendingSyncRequest {
    public final Slot slot;
    public final NodeId primary;
    public final long number;

    public volatile boolean isOver; // answered, replaced or useless
    public long sequence; // this field and the next ones are guarded by the slot's lock
    public long version;

    public @Nullable Term term;

    public boolean hasReplica; // the answer relies on the slot's entries
    public boolean isSent;
    public long sentAtNs;
    public long timeoutNs;
    public int buckets;
    public int bytes; // this field and the next ones are confined to the sync thread
    public int attempts;

    public @Nullable SlotDigest digest;

    public PendingSyncRequest(Slot slot, NodeId primary, long number, long timeoutNs) {
        this.slot = slot;
        this.primary = primary;
        this.number = number;
        this.timeoutNs = timeoutNs;
    }

    public SyncRequest as(SyncRequest.Form form) {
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
