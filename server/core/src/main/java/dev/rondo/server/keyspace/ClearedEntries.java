package dev.rondo.server.keyspace;

import java.lang.ref.Reference;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The last entries of a slot that was emptied. They don't change any more. {@link LazyFree} frees their records when no
 * snapshot has a {@link Pin} on them. The public methods are valid during {@link CopyOnWriteView#clearing}.
 */
public final class ClearedEntries {
    /** Keeps the entries readable until it is closed, or until the collector finds it. For one thread at a time. */
    public final class Pin implements AutoCloseable {
        private final Runnable unpin = lazyFree.guard(this, ClearedEntries.this::release);
        private boolean isClosed;

        private Pin() {}

        /** Like {@link Slot#scan}, and continues a scan of the slot. Requires no lock. */
        public long scan(long cursor, Consumer<Entry> visitor) {
            if (isClosed) {
                throw new IllegalStateException("the cleared entries are not pinned any more");
            }
            try {
                return records.scan(cursor, visitor);
            } finally {
                Reference.reachabilityFence(this);
            }
        }

        @Override
        public void close() {
            isClosed = true;
            unpin.run();
        }
    }

    private final Records records;
    private final long bytes;
    private final LazyFree lazyFree;
    private final AtomicInteger users = new AtomicInteger(1); // the slot and the pins

    ClearedEntries(Records records, long bytes, LazyFree lazyFree) {
        this.records = records;
        this.bytes = bytes;
        this.lazyFree = lazyFree;
    }

    public int size() {
        return records.size();
    }

    public Pin pin() {
        assert users.get() > 0;
        Pin pin = new Pin();
        users.incrementAndGet();
        return pin;
    }

    void release() {
        if (users.decrementAndGet() == 0 && records.size() > 0) {
            lazyFree.add(records, bytes);
        }
    }
}
