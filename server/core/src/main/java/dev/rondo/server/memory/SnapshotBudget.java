package dev.rondo.server.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the old values that all snapshots of a node keep until they have written them. A full cache can replace its
 * keys faster than a disk or a backup takes them. {@link MemoryPolicy#snapshotPressure} has the limits. At the first,
 * the writes of clients wait, unless the largest snapshot is very slow. At the second, that snapshot is given up.
 *
 * <p>Thread-safe. Only {@link #tick} takes the locks of slots.
 */
public final class SnapshotBudget {
    /** The limits are checked whenever an account passes a multiple of this. */
    private static final long STEP_BYTES = 128 << 10;

    /** Writes wait this long for each byte of progress. So a snapshot below 10 MB/s can't impose its pace on them. */
    private static final long WAIT_NS_PER_BYTE = 100;

    /** The longest wait for a snapshot without progress. It covers an fsync. */
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    private final MemoryPolicy policy;
    private final MemoryUsage usage;
    private final LongSupplier nanoTime;
    private final List<Account> accounts = new CopyOnWriteArrayList<>();
    private volatile @Nullable Account awaited; // written under the monitor of this, like the next field
    private volatile long givenUp;

    public SnapshotBudget(MemoryPolicy policy, MemoryUsage usage, LongSupplier nanoTime) {
        this.policy = policy;
        this.usage = usage;
        this.nanoTime = nanoTime;
    }

    /**
     * Opens the account of a snapshot.
     *
     * @param drop frees the old values of the snapshot when it is given up. Its own thread may be stuck in I/O
     */
    public Account open(Runnable drop) {
        Account account = new Account(drop);
        accounts.add(account);
        return account;
    }

    /** Whether writes should wait for a moment. Usually costs one volatile read. */
    public boolean holdsWrites() {
        Account account = awaited;
        return account != null && account.awaitedUntilNs - nanoTime.getAsLong() > 0;
    }

    /** The memory of all old values, as of the last check of the limits. */
    public long keptBytes() {
        return usage.snapshotBytes();
    }

    /** The number of snapshots that were given up. */
    public long givenUp() {
        return givenUp;
    }

    /** Frees the snapshots that were given up. Must be called regularly, with no slot locked. */
    public void tick() {
        checkLimits();
        for (Account account : accounts) {
            if (account.isGivenUp) {
                account.drop.run();
                account.close();
            }
        }
    }

    private synchronized void checkLimits() {
        long copiedBytes = 0;
        long removedBytes = 0;
        Account largest = null;
        for (Account account : accounts) {
            if (!account.isGivenUp) {
                copiedBytes += account.copiedBytes.get();
                removedBytes += account.removedBytes.get();
                largest = largest == null || account.bytes() > largest.bytes() ? account : largest;
            }
        }
        usage.snapshotBytes(copiedBytes + removedBytes);
        MemoryPolicy.SnapshotPressure pressure = policy.snapshotPressure(copiedBytes, removedBytes);
        awaited = pressure == MemoryPolicy.SnapshotPressure.NONE ? null : largest;
        if (largest != null && pressure == MemoryPolicy.SnapshotPressure.GIVE_UP) {
            largest.giveUp();
        }
    }

    /** The old values of one snapshot. */
    public final class Account {
        private final Runnable drop;
        private final AtomicLong copiedBytes = new AtomicLong();
        private final AtomicLong removedBytes = new AtomicLong();
        private volatile long awaitedUntilNs = nanoTime.getAsLong() + MAX_WAIT_NS;
        private volatile boolean isGivenUp;

        private Account(Runnable drop) {
            this.drop = drop;
        }

        /** Counts the memory of a new copy. Negative when the copy is released. */
        public void copied(long bytes) {
            add(copiedBytes, bytes);
        }

        /**
         * The same for data that has left the keyspace, but stays in its place for the snapshot. It counts for the
         * limits only when new keys need its room. So a snapshot survives FLUSHALL, or the deletion of a huge key.
         */
        public void removed(long bytes) {
            add(removedBytes, bytes);
        }

        private void add(AtomicLong sum, long bytes) {
            long before = sum.getAndAdd(bytes);
            if (before / STEP_BYTES != (before + bytes) / STEP_BYTES) {
                checkLimits();
            }
        }

        private long bytes() {
            return copiedBytes.get() + removedBytes.get();
        }

        /** Notes that keys with so much memory are written. Only for the thread of the snapshot. */
        public void advanced(long bytes) {
            long nowNs = nanoTime.getAsLong();
            long leftNs = Math.max(0, awaitedUntilNs - nowNs);
            awaitedUntilNs = nowNs + Math.min(MAX_WAIT_NS, leftNs + bytes * WAIT_NS_PER_BYTE);
        }

        /** Lets the snapshot fail for lack of memory. Allocates nothing. */
        public void giveUp() {
            synchronized (SnapshotBudget.this) {
                if (!isGivenUp) {
                    isGivenUp = true;
                    givenUp++;
                    awaited = null;
                }
            }
        }

        /** Whether the snapshot must fail. It keeps no further values. */
        public boolean isGivenUp() {
            return isGivenUp;
        }

        /** Ends the account. Further calls have no effect. */
        public void close() {
            accounts.remove(this);
            checkLimits();
        }
    }
}
