package dev.rondo.server.metrics.node;

import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The stats of INFO about expiring keys in a database.
 *
 * @param expires the number of keys with an expiry
 * @param meanTtlMs their mean time to live, estimated from a sample; 0 if there are none
 */
record KeyspaceStats(long expires, long meanTtlMs) {
    private static final int SAMPLED_SLOTS = 32;

    static KeyspaceStats of(Database database, long nowMs) {
        long expires = database.primaryExpiring();
        long ttlSumMs = 0;
        int sampled = 0;
        int first = ThreadLocalRandom.current().nextInt(KeySlot.SLOTS);
        for (int i = 0; expires > 0 && i < KeySlot.SLOTS && sampled < SAMPLED_SLOTS; i++) {
            int index = (first + i) % KeySlot.SLOTS;
            long ttlMs = database.primaryExpiring(index) > 0
                    ? ttlMs(database, database.keyspace().slot(index), nowMs)
                    : -1;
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
            Entry entry = database.sample(slot, ThreadLocalRandom.current());
            return entry != null && entry.hasExpiry() ? Math.max(0, entry.expireAtMs() - nowMs) : -1;
        } finally {
            slot.unlock();
        }
    }
}
