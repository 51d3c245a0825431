package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Active expiry: finds expired keys that no client asks for, slot by slot, and has them removed. It visits only slots
 * that this node serves as primary and that can hold expired keys. It never waits for a slot's lock, and holds the lock
 * for a few hundred entries at most. Confined to one background thread.
 */
public final class Expirer {
    /** Removes expired keys as a primary does, with effects for the replicas. */
    @FunctionalInterface
    public interface Removal {
        /** Whether keys may be removed now. */
        default boolean isAllowed() {
            return true;
        }

        /**
         * Removes the entries.
         *
         * @param slot a locked slot that this node serves as primary
         * @param expired entries of the slot that have expired, or have an expired part; not empty
         */
        void remove(Slot slot, List<Entry> expired, long nowMs);
    }

    private static final int ENTRIES_PER_VISIT = 256;
    /** Maximum number of visits to a slot in a row, so that a large slot does not hold up the next one. */
    private static final int VISITS_IN_A_ROW = 16;

    private final NodeRuntime runtime;
    private final Databases databases;
    private final LongSupplier nowMs;
    private final Removal removal;
    private int nextDatabase;
    private int nextSlot;
    private boolean isBehind; // whether the last sweep has left a slot in which it still found expired keys

    public Expirer(Databases databases, LongSupplier nowMs, Removal removal) {
        this.runtime = databases.runtime();
        this.databases = databases;
        this.nowMs = nowMs;
        this.removal = removal;
    }

    /**
     * Visits the slots, starting where the last run ended, until all are visited or the time is used up. Time that is
     * left goes to large slots with many expired keys.
     *
     * @return number of keys that had expired, entirely or in part
     */
    public int run(long budgetNs) {
        long startNs = runtime.nanoTime();
        int removed = 0;
        do {
            isBehind = false;
            removed += sweep(startNs, budgetNs);
        } while (isBehind && runtime.nanoTime() - startNs < budgetNs);
        return removed;
    }

    /** Removes all that has expired by now, however long that takes. Unlike {@link #run}, it waits for locks. */
    public void runToEnd() {
        long untilMs = nowMs.getAsLong();
        for (Keyspace keyspace : databases.existing()) {
            Slot slot = keyspace.nextWithExpired(0, untilMs);
            while (slot != null) {
                slot.lock();
                boolean isDone =
                        visitAndUnlock(keyspace, slot) < 0 || !slot.expiry().mayHoldExpired(untilMs);
                slot = isDone ? keyspace.nextWithExpired(slot.index() + 1, untilMs) : slot;
            }
        }
    }

    private int sweep(long startNs, long budgetNs) {
        List<Keyspace> keyspaces = databases.existing();
        long sweepMs = nowMs.getAsLong();
        int firstSlot = nextSlot;
        int removed = 0;
        for (int left = keyspaces.size(); left >= 0; left--) { // the first database comes again for its first slots
            int end = left == 0 ? firstSlot : KeySlot.SLOTS;
            Keyspace keyspace = keyspaces.get(nextDatabase);
            Slot slot = next(keyspace, end, sweepMs);
            while (slot != null) {
                ExpirySearch search = slot.expiry();
                int found = 0;
                for (int visits = 0;
                        visits < VISITS_IN_A_ROW && found >= 0 && search.mayHoldExpired(sweepMs);
                        visits++) {
                    if (runtime.nanoTime() - startNs >= budgetNs) {
                        return removed;
                    }
                    found = slot.tryLock() ? visitAndUnlock(keyspace, slot) : -1;
                    removed += Math.max(found, 0);
                }
                isBehind |= found > 0 && search.mayHoldExpired(sweepMs);
                slot = next(keyspace, end, sweepMs);
            }
            if (left > 0) {
                nextSlot = 0;
                nextDatabase = (nextDatabase + 1) % keyspaces.size();
            }
        }
        return removed;
    }

    /** The next slot before {@code end} in which something may have expired; null if there is none. */
    private @Nullable Slot next(Keyspace keyspace, int end, long sweepMs) {
        Slot slot = keyspace.nextWithExpired(nextSlot, sweepMs);
        if (slot == null || slot.index() >= end) {
            return null;
        }
        nextSlot = slot.index() + 1;
        return slot;
    }

    /** Returns the number of keys that had expired, or -1 if there is nothing to do in the slot now. */
    private int visitAndUnlock(Keyspace keyspace, Slot slot) {
        try {
            long now = nowMs.getAsLong();
            ExpirySearch search = slot.expiry();
            if (!slot.isPrimary() || slot.isOccupied() || !search.mayHoldExpired(now) || !removal.isAllowed()) {
                return -1;
            }
            List<Entry> expired = keyspace.findExpired(slot, now, ENTRIES_PER_VISIT);
            if (!expired.isEmpty()) {
                removal.remove(slot, expired, now);
            }
            return expired.size();
        } finally {
            slot.unlock();
        }
    }
}
