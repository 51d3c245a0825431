package dev.rondo.server.keyspace;

import dev.rondo.runtime.Guard;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may use a {@link Slot}: the thread with the lock, and the script that has reserved the slot for longer. This is a
 * superclass and not a field, because one more object would cost each request a cache miss.
 */
public abstract sealed class ReservableLock permits Slot {
    private static final Logger log = LoggerFactory.getLogger(Slot.class);
    /** A thread spins for up to about ten microseconds before it sleeps at the lock. Waking it would take longer. */
    private static final int MAX_SPINS = 200;

    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable SlotReservation slotReservation; // written under the lock
    private @Nullable Runnable whenReleased; // null unless a change waits for the occupant

    ReservableLock() {}

    /** Called before each unlock. The lock is released even if this fails. Returns the size of the changes. */
    abstract long unlocking(boolean isOutermost);

    /** Called after an unlock that has ended changes of this size. */
    abstract void unlocked(long changedBytes);

    /** Called when a script has reserved the slot. */
    abstract void occupied();

    abstract void publishSize();

    abstract boolean isServed();

    // ---- lock ----

    public void lock() {
        for (int spins = 0; spins < MAX_SPINS; spins++) {
            if (lock.tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        lock.lock();
    }

    public void unlock() {
        long changedBytes;
        try {
            changedBytes = unlocking(lock.getHoldCount() == 1);
        } finally {
            lock.unlock();
        }
        if (changedBytes > 0) {
            unlocked(changedBytes);
        }
    }

    /** Runs an action under the lock. */
    public void locked(Runnable action) {
        lock();
        try {
            action.run();
        } finally {
            unlock();
        }
    }

    public boolean tryLock() {
        return lock.tryLock();
    }

    public boolean isLockedByMe() {
        return lock.isHeldByCurrentThread();
    }

    /** Whether any thread has the lock. The result may be outdated. */
    boolean isLocked() {
        return lock.isLocked();
    }

    // ---- reservation ----

    /** Reserves the slot for a script. */
    public void occupy(SlotReservation reservation) {
        assert isLockedByMe();
        if (slotReservation == null) {
            publishSize();
        }
        slotReservation = reservation;
        occupied();
    }

    /** Ends the reservation by a script, unless the slot was taken from it. Then makes the change that has waited. */
    @SuppressWarnings("ReferenceEquality")
    public void release(SlotReservation leaving) {
        assert isLockedByMe();
        if (slotReservation != leaving) {
            return;
        }
        publishSize();
        slotReservation = null;
        Runnable change = whenReleased;
        if (change != null) {
            whenReleased = null;
            Guard.run(log, "A slot can't be changed after a script", change);
        }
    }

    /** Makes a change as soon as the present script leaves, before any other script or request can use the slot. */
    public void whenReleased(Runnable change) {
        assert isLockedByMe() && slotReservation != null && whenReleased == null;
        whenReleased = change;
    }

    /**
     * Takes a slot that this node does not serve from the script that reads it, so that its contents may change. The
     * next command of the script in this slot fails. So the script never sees two states.
     */
    public void displace() {
        assert isLockedByMe() && !isServed();
        SlotReservation reader = slotReservation;
        if (reader != null) {
            release(reader);
            reader.releaseWaiting();
        }
    }

    /** The script that keeps the slot; null if there is none. Without the lock, the result may be outdated. */
    public @Nullable SlotReservation slotReservation() {
        return slotReservation;
    }

    /** Whether a script keeps the slot, so that nobody else may access its contents. */
    public boolean isOccupied() {
        return slotReservation != null;
    }

    /**
     * Whether this node serves the slot, and a script has perhaps changed some keys and not committed its effects yet.
     */
    public boolean isHalfDone() {
        SlotReservation present = slotReservation;
        return present != null && present.mayHaveChanges() && isServed();
    }
}
