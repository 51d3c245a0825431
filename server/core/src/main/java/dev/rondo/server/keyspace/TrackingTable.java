package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The state of client-side caching that all slots of a node share: the number of tracked keys, their limit, and the
 * listener for all changes. The keys themselves are in the slots' {@link TrackedKeys}. Thread-safe.
 */
public final class TrackingTable {
    /** Expected number of readers per key. If there are more on average, fewer keys are tracked. */
    private static final int READERS_PER_KEY = 16;
    /** Tracked keys may take the heap divided by this number. A client that may only read chooses their lengths. */
    private static final int HEAP_DIVISOR = 16;

    private final NodeRuntime runtime;
    private final Set<KeyTracker> trackers = ConcurrentHashMap.newKeySet();
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong items = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final long maxBytes;
    private volatile int cursor; // the slot at which the next eviction starts
    private volatile long maxKeys;
    private volatile @Nullable ChangeListener listener;
    private volatile int prefixes;
    private volatile Executor notifier = Runnable::run;

    public TrackingTable(NodeRuntime runtime) {
        this(runtime, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
    }

    TrackingTable(NodeRuntime runtime, long maxBytes) {
        this.runtime = runtime;
        this.maxBytes = maxBytes;
    }

    /**
     * Sets the maximum number of tracked keys; 0 = no limit. The number of pairs of a key and its reader is limited to
     * 16 times as many.
     */
    public void maxKeys(long number) {
        maxKeys = number;
    }

    /** Sets the executor that sends messages about many keys. */
    public void notifier(Executor executor) {
        notifier = executor;
    }

    /** Adds a client that tracks keys. */
    public void add(KeyTracker tracker) {
        trackers.add(tracker);
    }

    public void remove(KeyTracker tracker) {
        trackers.remove(tracker);
    }

    /** The number of clients that track keys. */
    public int trackers() {
        return trackers.size();
    }

    /**
     * Notifies all tracking clients that every key was deleted. The slots have already forgotten the readers of their
     * keys.
     */
    public void flushed(@Nullable Object by) {
        trackers.forEach(tracker -> tracker.flushed(by));
    }

    /** Sets the listener for all changes, on behalf of {@code numberOfPrefixes} key prefixes; null for none. */
    public void listener(@Nullable ChangeListener newListener, int numberOfPrefixes) {
        prefixes = numberOfPrefixes;
        listener = newListener;
    }

    /** The number of key prefixes that clients listen to. */
    public int prefixes() {
        return prefixes;
    }

    @Nullable ChangeListener listener() {
        return listener;
    }

    /** The number of tracked keys. */
    public long keys() {
        return keys.get();
    }

    /** The number of pairs of a tracked key and a client that has read it. */
    public long items() {
        return items.get();
    }

    void added(long newKeys, long newItems, long newBytes) {
        bytes.addAndGet(newBytes);
        if (newKeys != 0) {
            keys.addAndGet(newKeys);
        }
        items.addAndGet(newItems);
    }

    /** Stops tracking the keys of a slot. The {@link #notifier} notifies the readers, because there may be many. */
    void detach(TrackedKeys gone) {
        gone.detached();
        notifier.execute(gone::tellAll);
    }

    /** False if eviction lags far behind. It runs between requests, and a single script can read any number of keys. */
    boolean hasRoomFor(byte[] key) {
        return bytes.get() + key.length <= 2 * maxBytes;
    }

    /** Whether more keys, readers or bytes are tracked than allowed. */
    public boolean isOverfull() {
        long most = maxKeys;
        return bytes.get() > maxBytes || most > 0 && (keys.get() > most || items.get() / READERS_PER_KEY > most);
    }

    /**
     * Evicts tracked keys until the limit is met, slot by slot, starting where the last call ended. Skips slots that
     * are locked at the moment. Must be called with no slot locked.
     */
    public void shrink(Databases databases) {
        for (Keyspace keyspace : databases.existing()) {
            int start = cursor;
            shrink(keyspace, start, KeySlot.SLOTS);
            shrink(keyspace, 0, start);
        }
    }

    private void shrink(Keyspace keyspace, int from, int end) {
        int next = from;
        while (isOverfull()) {
            Slot slot = keyspace.nextWithTracked(next);
            if (slot == null || slot.index() >= end) {
                return;
            }
            next = slot.index() + 1;
            cursor = next;
            shrink(slot);
        }
    }

    private static void shrink(Slot slot) {
        if (slot.tryLock()) {
            try {
                slot.listeners().evictTracked();
            } finally {
                slot.unlock();
            }
        }
    }

    NodeRuntime runtime() {
        return runtime;
    }
}
