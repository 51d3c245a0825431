package dev.rondo.server.replication.state;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.SyncBudget;
import dev.rondo.server.replication.large.ArrivingValue;
import dev.rondo.server.replication.protocol.SyncRequest;
import org.jspecify.annotations.Nullable;

/** The full sync that this node has requested or receives for its replica of a slot. Needs the slot's lock. */
public final class IncomingSync {
    /** When the last part arrived, by the clock of replication. */
    public long lastPartAtNs;

    /** Null unless some pieces of a large value have arrived. */
    public @Nullable ArrivingValue arriving;

    /** The newest request. */
    public @Nullable PendingSyncRequest request;

    /** The form of the next request; null for the cheapest. */
    public SyncRequest.@Nullable Form nextForm;

    private final Slot slot;
    private SyncBudget.@Nullable Reservation room; // null unless the phase is SYNCING
    private long announcedBytes; // the size of the primary's entries when that sync began
    private long requestedAtNs;
    private boolean isRequestLost = true;

    IncomingSync(Slot slot) {
        this.slot = slot;
    }

    /** Keeps room for the sync that has just begun, until the phase changes. */
    public void reserve(SyncBudget.Reservation reservation, long primaryBytes) {
        room = reservation;
        announcedBytes = primaryBytes;
        updateReservation();
    }

    /** Reduces the reserved room to the part of the sync that is still to come. */
    public void updateReservation() {
        if (room != null) {
            room.expect(announcedBytes - slot.bytes());
        }
    }

    /** Notes that a full sync was requested. */
    public void requested(long nowNs) {
        requestedAtNs = nowNs;
        isRequestLost = false;
    }

    /** Notes that nobody will answer the request, so that it is repeated at the next opportunity. */
    public void requestLost() {
        isRequestLost = true;
    }

    /** Whether the last request is lost or older than {@code timeoutNs}. */
    public boolean isRequestOverdue(long nowNs, long timeoutNs) {
        return isRequestLost || nowNs - requestedAtNs > timeoutNs;
    }

    /** Ends the present request. */
    public void forgetRequest() {
        if (request != null) {
            request.isOver = true;
            request = null;
        }
    }

    /** Frees what a sync holds. Called with every change of the phase. */
    void release() {
        arriving = null;
        if (room != null) {
            room.close();
            room = null;
        }
    }
}
