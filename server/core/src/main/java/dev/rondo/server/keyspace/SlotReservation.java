package dev.rondo.server.keyspace;

/**
 * A script or a transaction that keeps slots for longer than one command. The lock of such a slot is free in the
 * meantime. Clients that would see or change half-finished work wait until the slot is vacant. Thread-safe.
 */
public interface SlotReservation {
    /** Whether the slot may have changes that are in no log yet. */
    default boolean mayHaveChanges() {
        return true;
    }

    /**
     * Whether the slot may lack a write that was acknowledged before this {@link System#nanoTime}. A transaction over
     * several slots is acknowledged before its slots have the changes.
     */
    default boolean mayLackWrites(long beforeNs) {
        return false;
    }

    /** Whether the script has taken longer than clients have to wait. */
    boolean isOverdue();

    /** The error that clients get when the script is overdue. */
    String busyError();

    /** Calls {@code retry} when the slot is vacant or the script is overdue. {@code retry} must only schedule work. */
    void await(Runnable retry);

    /** Cancels an {@link #await}. */
    void forget(Runnable retry);

    /** Asks the script to end, if it can, because the node is about to lose the slot. */
    void askToEnd();

    /** Retries the requests that wait, because the slot was {@linkplain Slot#displace taken} from the script. */
    void releaseWaiting();
}
