package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.Slot;
import org.jspecify.annotations.Nullable;

/**
 * The slot that an event loop has locked for a command with one key. If the next request of a pipeline uses the same
 * slot, the loop keeps the lock. Without this, loops that share a busy key would pass the slot between their cores for
 * each request. The lock is kept only among requests that were decoded together. Confined to the event loop.
 */
final class LockedSlot {
    private @Nullable Slot slot;
    private boolean mayKeep;

    /** Allows to keep a lock between requests, until {@link #end}. */
    void begin() {
        mayKeep = true;
    }

    /** Releases the lock, and keeps no other one until {@link #begin}. */
    void end() {
        mayKeep = false;
        release();
    }

    /** Locks a slot, unless it is locked already. Returns whether the loop had to wait. */
    boolean lock(Slot wanted) {
        if (slot == wanted) {
            return false;
        }
        release();
        boolean mustWait = !wanted.tryLock();
        if (mustWait) {
            wanted.lock();
        }
        slot = wanted;
        return mustWait;
    }

    /** Ends a request. Keeps the lock only if the next request probably needs it too. */
    void done(boolean isNeededAgain) {
        if (!isNeededAgain || !mayKeep) {
            release();
        }
    }

    /** Must be called before the loop locks any other slot, waits, or writes to a socket. */
    void release() {
        Slot locked = slot;
        if (locked != null) {
            slot = null;
            locked.unlock();
        }
    }
}
