package dev.rondo.server.keyspace;

import dev.rondo.server.type.HashTable;
import java.util.ArrayList;
import java.util.List;

/**
 * Knows when entries of a slot, or parts of their values, expire. So the slot is left alone until then, and expired
 * entries are found step by step. Guarded by the slot's lock, except {@link #expiring} and {@link #mayExpire}.
 */
final class ExpirySearch {
    private static final int ENTRIES_PER_MS_OF_REST = 1000;

    private int expiring;
    private long cursor;
    private long earliestMs = Long.MAX_VALUE; // a search is useless before this time
    private long passEarliestMs = Long.MAX_VALUE; // earliest expiry that the current pass has seen
    private int passEntries;
    private volatile boolean partsExpire; // whether a value may have an expiring part, such as a hash field
    private boolean passPartsExpire; // whether the current pass has seen an expiring part

    /** Number of keys with an expiry. */
    int expiring() {
        return expiring;
    }

    /** Adds {@code more} to the number of keys with an expiry. */
    void count(int more) {
        expiring += more;
    }

    /** Records that something expires at {@code atMs}. */
    void note(long atMs) {
        earliestMs = Math.min(earliestMs, atMs);
        passEarliestMs = Math.min(passEarliestMs, atMs);
    }

    /** Records when parts of a new or changed value expire. Returns whether any do. */
    boolean noteParts(Entry entry) {
        long atMs = entry.earliestPartExpiryMs();
        if (atMs == Long.MAX_VALUE) {
            return false;
        }
        note(atMs);
        passPartsExpire = true;
        partsExpire = true;
        return true;
    }

    /** Must be called after all entries were removed. */
    void clear() {
        expiring = 0;
        cursor = 0;
        earliestMs = Long.MAX_VALUE;
        partsExpire = false;
    }

    /** Must be called after the entries were exchanged with those of another slot. Both searches start again. */
    void swap(ExpirySearch other) {
        int othersExpiring = other.expiring;
        other.expiring = expiring;
        expiring = othersExpiring;
        restart(Math.min(earliestMs, other.earliestMs), partsExpire || other.partsExpire);
        other.restart(earliestMs, partsExpire);
    }

    private void restart(long newEarliestMs, boolean newPartsExpire) {
        cursor = 0;
        earliestMs = newEarliestMs;
        partsExpire = newPartsExpire;
    }

    /** Whether anything in the slot has an expiry. Without the lock, the result may be outdated. */
    boolean mayExpire() {
        return expiring > 0 || partsExpire;
    }

    /** Whether a search for expired entries is useful now. */
    boolean mayHoldExpired(long nowMs) {
        return mayExpire() && earliestMs < nowMs;
    }

    /**
     * Visits about {@code maxVisited} entries, starting where the last call ended. Returns those that have expired, or
     * have an expired part. The caller must remove them.
     *
     * <p>A pass over all entries finds out when the next one expires. After a pass, a large slot is left alone for a
     * while, one millisecond per thousand entries. Otherwise every single expired key would cost a pass.
     */
    List<Entry> findExpired(HashTable<Entry> entries, long nowMs, int maxVisited) {
        List<Entry> expired = new ArrayList<>();
        int[] visited = {0};
        do {
            if (cursor == 0) {
                passEarliestMs = Long.MAX_VALUE;
                passEntries = 0;
                passPartsExpire = false;
            }
            cursor = entries.scan(cursor, entry -> {
                visited[0]++;
                passEntries++;
                long partAtMs = entry.earliestPartExpiryMs();
                passPartsExpire |= partAtMs != Long.MAX_VALUE;
                if (entry.isExpired(nowMs) || partAtMs < nowMs) {
                    expired.add(entry);
                } else {
                    passEarliestMs = Math.min(passEarliestMs, partAtMs);
                    passEarliestMs = entry.hasExpiry() ? Math.min(passEarliestMs, entry.expireAtMs) : passEarliestMs;
                }
            });
            visited[0]++; // empty buckets take time too
        } while (cursor != 0 && visited[0] < maxVisited);
        if (cursor == 0) {
            partsExpire = passPartsExpire;
            earliestMs = Math.max(passEarliestMs, nowMs + passEntries / ENTRIES_PER_MS_OF_REST);
        }
        return expired;
    }
}
