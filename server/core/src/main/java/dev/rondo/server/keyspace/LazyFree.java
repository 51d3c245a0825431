package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.slab.Slabs;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Frees the records of emptied slots step by step, so that FLUSHALL takes no time for each key. A background task does
 * most of it. Writers free much more than they add, so new keys use the memory of the old ones. Thread-safe.
 */
public final class LazyFree {
    /** One step ends after so many keys, which take well under a millisecond. */
    private static final int MAX_STEP_KEYS = 1024;
    /**
     * Writers free this many times what they add. Slabs become empty only near the end, so until then, keys of other
     * sizes need new slabs. This factor keeps those to 3 % of the flushed data.
     */
    private static final int PACE = 32;

    /** The rest of a table. It belongs to the thread that has taken it from the queue. */
    private final class Job implements LongConsumer {
        private final HandleTable table;
        private long cursor;
        private int stepKeys;
        private long stepBytes;

        Job(HandleTable table) {
            this.table = table;
        }

        /** Returns the bytes that it has freed. */
        long step(long wantedBytes) {
            stepKeys = 0;
            stepBytes = 0;
            do {
                cursor = table.scan(cursor, this);
            } while (cursor != 0 && stepKeys < MAX_STEP_KEYS && stepBytes < wantedBytes);
            pendingKeys.addAndGet(-stepKeys);
            return stepBytes;
        }

        @Override
        public void accept(long handle) {
            stepKeys++;
            stepBytes += slabs.capacity(handle);
            slabs.free(handle);
        }
    }

    private final NodeRuntime runtime;
    private final Slabs slabs;
    private final Queue<Job> jobs = new ConcurrentLinkedQueue<>();
    private final AtomicLong pendingKeys = new AtomicLong();
    private volatile long flushedBytes; // written under the monitor of this
    private final Map<Reference<?>, Runnable> pins = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> forgottenPins = new ReferenceQueue<>();

    LazyFree(NodeRuntime runtime, Slabs slabs) {
        this.runtime = runtime;
        this.slabs = slabs;
    }

    /** The number of keys that wait to be freed. Those that a snapshot still needs don't count. */
    public long pendingKeys() {
        return pendingKeys.get();
    }

    /**
     * At most so much memory waits to be freed. Freed keys count until none is pending, because a single key keeps its
     * whole slab.
     */
    long heldBytes() {
        return pendingKeys.get() > 0 ? Math.min(flushedBytes, slabs.residentBytes()) : 0;
    }

    /** Frees records until none are left or the time is used up. */
    public void run(long budgetNs) {
        for (Reference<?> pin = forgottenPins.poll(); pin != null; pin = forgottenPins.poll()) {
            unpin(pin);
        }
        long startNs = runtime.nanoTime();
        do {
            step(Long.MAX_VALUE);
        } while (!jobs.isEmpty() && runtime.nanoTime() - startNs < budgetNs);
    }

    /** Called when a slot has grown. */
    void keepPace(long addedBytes) {
        if (pendingKeys.get() > 0) {
            step(PACE * addedBytes);
        }
    }

    private void step(long wantedBytes) {
        long missingBytes = wantedBytes;
        int keys = 0;
        while (missingBytes > 0 && keys < MAX_STEP_KEYS) {
            Job job = jobs.poll();
            if (job == null) {
                return;
            }
            missingBytes -= job.step(missingBytes);
            keys += job.stepKeys;
            if (job.cursor != 0) {
                jobs.add(job);
            }
        }
    }

    /** Takes over records that nobody uses any more. Their objects are left to the collector. */
    synchronized void add(Records records, long bytes) {
        flushedBytes = heldBytes() + bytes;
        jobs.add(new Job(records.abandon()));
        pendingKeys.addAndGet(records.size());
    }

    /** Returns an action that runs {@code release} once. If nobody runs it, {@link #run} does when the pin is gone. */
    Runnable guard(Object pin, Runnable release) {
        Reference<?> reference = new PhantomReference<>(pin, forgottenPins);
        Runnable action = () -> unpin(reference);
        pins.put(reference, release);
        return action;
    }

    private void unpin(Reference<?> pin) {
        Runnable release = pins.remove(pin);
        if (release != null) {
            release.run();
        }
    }
}
