package dev.rondo.server.replication.fullsync;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.digest.DigestComparison;
import dev.rondo.server.replication.large.LargeValues;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.stream.PeerStream;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The progress of one slot's full sync to one peer. Confined to the sync thread. */
public final class FullSync {
    /** How long a request waits until it {@link #isPlanned}. It may arrive before the slot table. */
    private static final long WAIT_FOR_TABLE_NS = 1_000_000_000;

    public final Slot slot;
    public final PeerStream stream;
    final SyncRequest request;

    private final BooleanSupplier isPeerOwner;
    private final long askedAtNs;
    long cursor;
    long tombstone;
    long lastTombstone;
    boolean isScanned; // only large values are left
    boolean isComplete;

    @Nullable DigestComparison comparison;

    @Nullable BitSet buckets; // the ones to send; null = all

    InSyncReplicas.@Nullable SlotSubscription subscription; // null until the full sync has begun

    /** @param isPeerOwner whether this node's newest table names the peer as an owner of the slot */
    FullSync(Slot slot, PeerStream stream, SyncRequest request, BooleanSupplier isPeerOwner, long askedAtNs) {
        this.slot = slot;
        this.stream = stream;
        this.request = request;
        this.isPeerOwner = isPeerOwner;
        this.askedAtNs = askedAtNs;
    }

    /**
     * Whether the full sync may begin. The peer's own table is not enough. It may come from the other side of a split,
     * which could then serve the slot too.
     */
    boolean isPlanned() {
        return slot.isPrimary() && isPeerOwner.getAsBoolean();
    }

    /** Whether the full sync can continue, because it waits neither for the slot table nor for the end of a script. */
    boolean isDue(long nowNs) {
        boolean isKnown = subscription != null || isPlanned() || nowNs - askedAtNs > WAIT_FOR_TABLE_NS;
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
