package dev.rondo.server.memory;

import org.jspecify.annotations.Nullable;

/**
 * Reserves room for the data of a sync until the data has arrived. {@link MemoryPolicy#roomForSyncsBytes} tells how
 * much there is. Thread-safe. It takes no other lock, so callers may hold the lock of a slot.
 */
public final class SyncBudget {
    /** The room for one sync. */
    public final class Reservation implements AutoCloseable {
        private long bytes; // guarded by the budget

        private Reservation() {}

        /** Says how much of the data is still to come. */
        public void expect(long missingBytes) {
            synchronized (SyncBudget.this) {
                reservedBytes -= bytes;
                bytes = Math.max(0, missingBytes);
                reservedBytes += bytes;
            }
        }

        @Override
        public void close() {
            expect(0);
        }
    }

    private final MemoryPolicy policy;
    private long reservedBytes; // guarded by this, like the fields below
    private long refusals;
    private boolean wantsRoom;

    public SyncBudget(MemoryPolicy policy) {
        this.policy = policy;
    }

    /**
     * How many bytes further syncs may add.
     *
     * @param isNew whether the syncs are for replicas that this node did not have before
     */
    public synchronized long roomBytes(boolean isNew) {
        return Math.max(0, policy.roomForSyncsBytes(isNew) - reservedBytes);
    }

    /**
     * Reserves room for a sync; returns null if there is none. A sync that adds nothing always has room.
     *
     * @param moreBytes the size of the primary's entries, minus that of the entries that they replace here
     */
    public synchronized @Nullable Reservation tryReserve(long moreBytes, boolean isNew) {
        if (moreBytes > roomBytes(isNew)) {
            countRefusal();
            return null;
        }
        Reservation reservation = new Reservation();
        reservation.expect(moreBytes);
        return reservation;
    }

    /** Counts data of another node that was refused for lack of memory. */
    public synchronized void countRefusal() {
        refusals++;
        requestRoom();
    }

    /** Says that a sync still waits. A cache then evicts down to its watermark for a few seconds. */
    public synchronized void requestRoom() {
        wantsRoom = true;
    }

    /** Whether a sync has lacked room since the last call of this method. */
    public synchronized boolean takeRoomRequest() {
        boolean wanted = wantsRoom;
        wantsRoom = false;
        return wanted;
    }

    /** The number of refusals since the start. */
    public synchronized long refusals() {
        return refusals;
    }
}
