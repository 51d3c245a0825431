package dev.rondo.server.command.admin;

import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;

/**
 * The stats of INFO about expiring keys in a database.
 *
 * @param expires the number of keys with an expiry
 * @param meanTtlMs their mean time to live, estimated from a sample; 0 if the sample has none
 */
record KeyspaceStats(long expires, long meanTtlMs) {
    private static final int SAMPLES = 16;
    /** Limits the search if few keys have an expiry. */
    private static final int MAX_DRAWS = 256;

    static KeyspaceStats of(Database database, long nowMs) {
        long expires = database.primaryExpiring();
        long ttlSumMs = 0;
        int sampled = 0;
        int index = database.keyspace().runtime().random().nextInt(KeySlot.SLOTS);
        for (int draws = 0; draws < Math.min(expires, MAX_DRAWS) && sampled < SAMPLES; draws++) {
            index = database.nextExpiring(index + 1);
            if (index == KeySlot.SLOTS) {
                index = database.nextExpiring(0) % KeySlot.SLOTS;
            }
            long ttlMs = ttlMs(database, database.keyspace().slot(index), nowMs);
            if (ttlMs >= 0) {
                ttlSumMs += ttlMs;
                sampled++;
            }
        }
        return new KeyspaceStats(expires, sampled == 0 ? 0 : ttlSumMs / sampled);
    }

    /** The time to live of a random key of the slot; -1 if this key has no expiry, or if the slot is locked. */
    private static long ttlMs(Database database, Slot slot, long nowMs) {
        if (!slot.tryLock()) {
            return -1;
        }
        try {
            Entry entry = database.sample(slot, database.keyspace().runtime().random());
            return entry != null && entry.hasExpiry() ? Math.max(0, entry.expireAtMs() - nowMs) : -1;
        } finally {
            slot.unlock();
        }
    }
}
