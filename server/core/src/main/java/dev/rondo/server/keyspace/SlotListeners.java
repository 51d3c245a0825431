package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reports the changes of a slot's keys to everybody who is interested:
 *
 * <ul>
 *   <li>clients that cache a key ({@link TrackedKeys}), or listen to prefixes ({@link ChangeListener});
 *   <li>observers of the whole slot ({@link SlotObserver});
 *   <li>clients that watch a key ({@link KeyWatchers});
 *   <li>clients that wait for a key ({@link KeyQueues}).
 * </ul>
 *
 * <p>Methods require the slot's lock, except those that say otherwise.
 */
public final class SlotListeners {
    /** Maximum number of tracked keys evicted per lock hold. */
    private static final int MAX_EVICTED = 1024;

    private final Slot slot;
    private final SlotSet trackedSlots;
    private final TrackingTable tracking;
    private @Nullable TrackedKeys tracked; // null while no client caches keys of this slot
    private @Nullable List<SlotObserver> observers;
    private @Nullable KeyWatchers watchers; // null while no key is watched
    private @Nullable KeyQueues queues; // null while no client waits for a key

    SlotListeners(Slot slot, TrackingTable tracking, SlotSet trackedSlots) {
        this.slot = slot;
        this.trackedSlots = trackedSlots;
        this.tracking = tracking;
    }

    // ---- changes ----

    /**
     * Must be called after a change of {@code key} that is reported to observers only, and not to clients that cache,
     * watch or wait for the key.
     */
    public void touchedQuietly(byte[] key) {
        assert slot.isLockedByMe();
        List<SlotObserver> present = observers;
        if (present == null) {
            return;
        }
        for (int i = present.size(); i > 0; i--) { // backwards: it may remove itself
            present.get(i - 1).touched(key);
        }
    }

    /** Must be called after every other change of {@code key}. */
    public void touched(byte[] key) {
        touched(key, null, null);
    }

    /** As {@link #touched(byte[])}, with the client that made the change. */
    public void touched(byte[] key, @Nullable Object by) {
        touched(key, by, by);
    }

    /** As {@link #touched(byte[], Object)}. Copies the key only if anybody is interested. */
    public void touched(Entry entry, @Nullable Object by) {
        if (tracked != null || tracking.listener() != null || observers != null || watchers != null || queues != null) {
            touched(entry.key(), by, by);
        }
    }

    /** As {@link #touched(byte[])}, for an expired key, with the client that found it expired. */
    public void expired(byte[] key, @Nullable Object metBy) {
        touched(key, metBy, null);
    }

    private void touched(byte[] key, @Nullable Object by, @Nullable Object changedBy) {
        if (tracked != null) {
            tracked.changed(StoredKey.nameOf(key), by);
            tracked = tracked.isEmpty() ? null : tracked;
        }
        ChangeListener listener = tracking.listener();
        if (listener != null) {
            listener.changed(StoredKey.nameOf(key), changedBy);
        }
        touchedQuietly(key);
        if (watchers != null) {
            watchers.touched(key);
            watchers = watchers.isEmpty() ? null : watchers;
        }
        if (queues != null) {
            queues.touched(key, slot.find(key) != null);
        }
    }

    /** Tells the observers that any key may have changed, for example because a fault interrupted a change. */
    public void anyKeyMayHaveChanged() {
        List<SlotObserver> present = observers;
        if (present == null) {
            return;
        }
        for (int i = present.size(); i > 0; i--) { // backwards: it may remove itself
            present.get(i - 1).cleared();
        }
    }

    /** Must be called before the chosen keys are flushed. The caller takes care of the clients that cache keys. */
    void clearing(Predicate<byte[]> chosen) {
        anyKeyMayHaveChanged();
        tellWatchers(key -> chosen.test(key) && slot.find(key) != null);
        if (queues != null) {
            queues.cleared();
        }
    }

    // ---- observers ----

    /** Notifies the observer of every change, until {@link #unobserve}. */
    public void observe(SlotObserver observer) {
        assert slot.isLockedByMe();
        if (observers == null) {
            observers = new ArrayList<>(1);
        }
        observers.add(observer);
    }

    public void unobserve(SlotObserver observer) {
        assert slot.isLockedByMe();
        if (observers != null && observers.remove(observer) && observers.isEmpty()) {
            observers = null;
        }
    }

    // ---- clients that watch ----

    /** Notifies the watcher of the next change of the key, unless {@link #unwatch} comes first. */
    public void watch(byte[] key, KeyWatcher watcher) {
        assert slot.isLockedByMe();
        if (watchers == null) {
            watchers = new KeyWatchers();
        }
        watchers.add(key, watcher);
    }

    public void unwatch(byte[] key, KeyWatcher watcher) {
        assert slot.isLockedByMe();
        if (watchers != null) {
            watchers.remove(key, watcher);
            watchers = watchers.isEmpty() ? null : watchers;
        }
    }

    /** Notifies the clients that watch any of the chosen keys. */
    void tellWatchers(Predicate<byte[]> chosen) {
        if (watchers != null) {
            watchers.touched(chosen);
            watchers = watchers.isEmpty() ? null : watchers;
        }
    }

    // ---- clients that cache ----

    /**
     * Remembers that a client has read a key, until the key changes or is no longer served here. As in Redis, a change
     * of the same name in another database counts too.
     */
    public void track(byte[] name, KeyTracker tracker) {
        assert slot.isLockedByMe();
        trackedSlots.add(slot.index());
        if (tracked == null) {
            tracked = new TrackedKeys(tracking);
        }
        tracked.add(name, tracker);
    }

    /** Notifies clients that changes of keys in this slot are no longer reported. */
    void untrack() {
        if (tracked != null) {
            tracking.detach(tracked);
            tracked = null;
        }
        ChangeListener listener = tracking.listener();
        if (listener != null) {
            listener.changesMissed();
        }
    }

    /** Forgets the clients that cache keys. Notifies them, unless they are {@code told} by the caller. */
    void endTracking(boolean told) {
        if (!told) {
            untrack();
        } else if (tracked != null) {
            tracked.detached();
            tracked = null;
        }
    }

    /** Whether clients cache keys of this slot. Without the lock, the result may be outdated. */
    boolean hasTracked() {
        return tracked != null;
    }

    /** Evicts tracked keys while the node tracks too many. */
    void evictTracked() {
        assert slot.isLockedByMe();
        if (tracked != null) {
            tracked.evict(MAX_EVICTED);
            tracked = tracked.isEmpty() ? null : tracked;
        }
    }

    // ---- clients that wait ----

    /** Adds a client to the end of the queue for a key. */
    public void join(byte[] key, KeyWaiter waiter) {
        assert slot.isLockedByMe();
        if (queues == null) {
            queues = new KeyQueues(tracking.runtime());
        }
        queues.join(key, waiter);
    }

    public void leave(byte[] key, KeyWaiter waiter) {
        assert slot.isLockedByMe();
        if (queues != null) {
            queues.leave(key, waiter);
            queues = queues.isEmpty() ? null : queues;
        }
    }

    /** Whether a key with waiting clients has changed, and its queue was not served yet. */
    public boolean hasTouchedQueues() {
        return queues != null && queues.hasTouched();
    }

    /** {@link System#nanoTime} of the earliest change of a key with an unserved queue. There must be such a key. */
    public long firstTouchedAtNs() {
        assert queues != null;
        return queues.firstTouchedAtNs();
    }

    /**
     * Returns the first changed key with an unserved queue and clears its mark; null if there is none. The caller must
     * serve the queue.
     */
    public byte @Nullable [] pollTouchedQueue() {
        return queues == null ? null : queues.pollTouched();
    }

    /** All changed keys with an unserved queue. */
    public List<byte[]> touchedQueues() {
        return queues == null ? List.of() : queues.touchedKeys();
    }

    /** Marks the queue of a key to be served again. */
    public void touchQueue(byte[] key) {
        if (queues != null) {
            queues.touched(key, true);
        }
    }

    /** The clients that wait for the key, in order. This is a view, which must not change while it is visited. */
    public Collection<KeyWaiter> waiters(byte[] key) {
        return queues == null ? List.of() : queues.waiters(key);
    }

    /** Whether a client that waits for the key is also notified of its deletion. */
    public boolean hasDeletionWaiter(byte[] key) {
        return queues != null && queues.hasDeletionWaiter(key);
    }

    /** Marks the queues to be served after any key may have changed. */
    void wakeWaiting() {
        if (queues != null) {
            queues.changedAll(key -> slot.find(key) != null);
        }
    }

    /** See {@link KeyQueues#announce}. */
    void announceTouchedQueues() {
        if (queues != null) {
            queues.announce(slot);
        }
    }

    /** See {@link KeyQueues#roleChanged}. */
    void announceRole() {
        if (queues != null) {
            queues.roleChanged(slot);
        }
    }
}
