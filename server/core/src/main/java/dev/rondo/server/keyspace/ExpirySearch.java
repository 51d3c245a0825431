package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Knows when entries of a slot, or parts of their values, expire. So the slot is left alone until then, and expired
 * entries are found step by step. Guarded by the slot's lock, except {@link #expiring}, {@link #mayExpire} and
 * {@link #mayHoldExpired}.
 *
 * <p>There is no index of all expiring keys, to save memory. But if only a few keys of the slot expire, a pass lists
 * their hashes. Later searches visit only these, until the list is full.
 */
final class ExpirySearch {
    private static final int ENTRIES_PER_MS_OF_REST = 1000;

    /** The list has one place for so many keys of the slot. */
    private static final int KEYS_PER_PLACE = 8;

    private static final int MIN_PLACES = 4;
    /** The whole list is searched under one hold of the lock. */
    private static final int MAX_PLACES = 256;

    /** Has the hash of every expiring key whenever no pass is under way. It may have other hashes, and duplicates. */
    private int @Nullable [] hashes;

    private int listed;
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

    /** Must be called before an entry gets a new expiry. */
    void noteKey(Entry entry, long atMs) {
        note(atMs);
        if (!entry.hasExpiry()) {
            list(entry.hash());
        }
    }

    private void list(int hash) {
        if (hashes != null && listed < hashes.length) {
            hashes[listed++] = hash;
        } else {
            hashes = null;
        }
    }

    private void note(long atMs) {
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
        restart(Long.MAX_VALUE, false);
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
        hashes = null;
        earliestMs = newEarliestMs;
        partsExpire = newPartsExpire;
    }

    /** Whether anything in the slot has an expiry. Without the lock, the result may be outdated. */
    boolean mayExpire() {
        return expiring > 0 || partsExpire;
    }

    boolean mayHaveExpiringParts() {
        return partsExpire;
    }

    /** A search is useless until this Unix time in milliseconds. */
    long earliestMs() {
        return earliestMs;
    }

    /** Whether a search for expired entries is useful now. Without the lock, the result may be outdated. */
    boolean mayHoldExpired(long nowMs) {
        return mayExpire() && earliestMs < nowMs;
    }

    /**
     * Visits about {@code maxVisited} entries, starting where the last call ended. Returns those that have expired, or
     * have an expired part. The caller must remove them, or note them again.
     *
     * <p>A pass over all entries finds out when the next one expires. After a pass, a large slot is left alone for a
     * while, one millisecond per thousand entries. Otherwise every single expired key would cost a pass.
     */
    List<Entry> findExpired(Records entries, long nowMs, int maxVisited) {
        if (cursor == 0) {
            if (hashes != null && !partsExpire) {
                return searchList(hashes, entries, nowMs);
            }
            beginPass(entries.size());
        }
        return continuePass(entries, nowMs, maxVisited);
    }

    /** Also drops the hashes that are no longer needed. */
    private List<Entry> searchList(int[] list, Records entries, long nowMs) {
        int[] before = Arrays.copyOf(list, listed);
        Arrays.sort(before);
        List<Entry> expired = new ArrayList<>();
        listed = 0;
        earliestMs = Long.MAX_VALUE;
        for (int i = 0; i < before.length; i++) {
            int hash = before[i];
            if (i > 0 && hash == before[i - 1]) {
                continue;
            }
            entries.forEachWithHash(hash, entry -> {
                if (entry.hasExpiry()) {
                    list(hash);
                    if (entry.isExpired(nowMs)) {
                        expired.add(entry);
                    } else {
                        note(entry.expireAtMs());
                    }
                }
            });
        }
        return expired;
    }

    private void beginPass(int keys) {
        passEarliestMs = Long.MAX_VALUE;
        passEntries = 0;
        passPartsExpire = false;
        int places = Math.min(MAX_PLACES, keys / KEYS_PER_PLACE);
        hashes = places >= Math.max(MIN_PLACES, 2L * expiring) && !partsExpire ? new int[places] : null;
        listed = 0;
    }

    private List<Entry> continuePass(Records entries, long nowMs, int maxVisited) {
        List<Entry> expired = new ArrayList<>();
        int[] visited = {0};
        do {
            cursor = entries.scan(cursor, entry -> {
                visited[0]++;
                passEntries++;
                if (entry.hasExpiry()) {
                    list(entry.hash());
                }
                long partAtMs = entry.earliestPartExpiryMs();
                passPartsExpire |= partAtMs != Long.MAX_VALUE;
                if (entry.isExpired(nowMs) || partAtMs < nowMs) {
                    expired.add(entry);
                } else {
                    passEarliestMs = Math.min(passEarliestMs, partAtMs);
                    passEarliestMs = entry.hasExpiry() ? Math.min(passEarliestMs, entry.expireAtMs()) : passEarliestMs;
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
