package dev.rondo.server.keyspace;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * What this node must evict as a primary for the owners of its slots, itself included. An evicted key frees memory on
 * all owners of its slot, so it counts for the requests of all of them. Thread-safe.
 */
public final class EvictionRequests {
    /** The account of one owner. Both numbers are totals, so a request that arrives twice does no harm. */
    public final class Account {
        /** Begins at or above the total of each earlier account. So a late request for that one asks for no more. */
        private final AtomicLong evictedBytes = new AtomicLong(totalEvictedBytes());

        private volatile long requestedBytes;
        private volatile BitSet slots = new BitSet();

        private Account() {}

        /** Grows with each eviction from the owner's slots. */
        public long evictedBytes() {
            return evictedBytes.get();
        }

        /**
         * Asks for evictions until {@link #evictedBytes} has reached a total. {@link #replaceAll} must follow.
         *
         * @param from the slots of the owner; the set must not change any more
         */
        public void request(long totalBytes, BitSet from) {
            slots = from;
            requestedBytes = totalBytes;
        }

        private boolean isOpen() {
            return evictedBytes.get() < requestedBytes;
        }
    }

    private final LongAdder totalEvictedBytes = new LongAdder();
    private volatile List<Account> accounts = List.of();
    private volatile boolean isAnyOpen; // written under the monitor of this

    /** Creates an account. It counts once it was passed to {@link #replaceAll}. */
    public Account newAccount() {
        return new Account();
    }

    /** Sets the accounts of all present owners. */
    public void replaceAll(Collection<Account> present) {
        accounts = List.copyOf(present);
        refresh();
    }

    private synchronized void refresh() {
        isAnyOpen = accounts.stream().anyMatch(Account::isOpen);
    }

    /** Whether some owner waits for evictions. Every request asks this. */
    public boolean isAnyOpen() {
        return isAnyOpen;
    }

    /** What is left of the smallest open request; 0 if none is open. */
    public long leastOpenBytes() {
        long leastBytes = 0;
        for (Account account : accounts) {
            long openBytes = account.requestedBytes - account.evictedBytes();
            if (openBytes > 0 && (leastBytes == 0 || openBytes < leastBytes)) {
                leastBytes = openBytes;
            }
        }
        return leastBytes;
    }

    /** Whether an owner of this slot waits for evictions. */
    public boolean isOpenFor(int slot) {
        for (Account account : accounts) {
            if (account.isOpen() && account.slots.get(slot)) {
                return true;
            }
        }
        return false;
    }

    /** Must be called after each eviction. */
    public void evicted(Slot slot, long bytes) {
        totalEvictedBytes.add(bytes);
        for (Account account : accounts) {
            if (account.slots.get(slot.index())) {
                long surplusBytes = account.evictedBytes.addAndGet(bytes) - account.requestedBytes;
                if (surplusBytes >= 0 && surplusBytes < bytes) { // this eviction has fulfilled the request
                    refresh();
                }
            }
        }
    }

    /** The size of all entries that this node has evicted since its start. */
    public long totalEvictedBytes() {
        return totalEvictedBytes.sum();
    }
}
