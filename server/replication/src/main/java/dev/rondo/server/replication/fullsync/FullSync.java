package dev.rondo.server.replication.fullsync;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.digest.DigestComparison;
import dev.rondo.server.replication.large.LargeValues;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.stream.PeerStream;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The progress of one slot's full sync to one peer. Confined to the sync thread. */
public final class FullSync {
    /** How long a request waits for the slot table that makes this node the primary. The request may arrive first. */
    private static final long WAIT_FOR_TABLE_NS = 1_000_000_000;

    public final Slot slot;
    public final PeerStream stream;
    final SyncRequest request;

    private final long askedAtNs;
    long cursor;
    long tombstone;
    long lastTombstone;
    boolean isScanned; // only large values are left
    boolean isComplete;

    @Nullable DigestComparison comparison;

    @Nullable BitSet buckets; // the ones to send; null = all

    InSyncReplicas.@Nullable SlotSubscription subscription; // null until the full sync has begun

    FullSync(Slot slot, PeerStream stream, SyncRequest request, long askedAtNs) {
        this.slot = slot;
        this.stream = stream;
        this.request = request;
        this.askedAtNs = askedAtNs;
    }

    /** Whether the full sync can continue, because it waits neither for the slot table nor for the end of a script. */
    boolean isDue(long nowNs) {
        boolean isKnown = slot.isPrimary() || subscription != null || nowNs - askedAtNs > WAIT_FOR_TABLE_NS;
        return isKnown && !slot.isOccupied();
    }

    /** Gives up the full sync, and releases what it keeps in memory. */
    void drop() {
        LargeValues large = subscription == null || isComplete ? null : subscription.large;
        if (comparison != null || large != null) {
            slot.lock();
            try {
                if (comparison != null) {
                    comparison.close();
                }
                if (large != null) {
                    large.abandon();
                }
            } finally {
                slot.unlock();
            }
        }
    }
}
