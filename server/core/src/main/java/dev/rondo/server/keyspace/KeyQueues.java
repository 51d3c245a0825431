package dev.rondo.server.keyspace;

import dev.rondo.runtime.Clocks;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Clients that wait for keys of one slot, in the order of their arrival, and the keys that have changed since their
 * queues were last served. Exists only while a client waits. Guarded by the slot's lock.
 */
final class KeyQueues {
    /** The clients that wait for one key, and how many of them are also notified of its deletion. */
    private static final class Queue {
        final Set<KeyWaiter> waiters = new LinkedHashSet<>();
        int waitersForDeletion;
    }

    private final Clocks clocks;
    private final Map<Key, Queue> queues = new HashMap<>();
    private final Map<Key, Long> touched = new LinkedHashMap<>();
    private boolean announced;

    KeyQueues(Clocks clocks) {
        this.clocks = clocks;
    }

    boolean isEmpty() {
        return queues.isEmpty();
    }

    void join(byte[] key, KeyWaiter waiter) {
        Queue queue = queues.computeIfAbsent(new Key(key), k -> new Queue());
        if (queue.waiters.add(waiter) && waiter.waitsForDeletion()) {
            queue.waitersForDeletion++;
        }
    }

    void leave(byte[] key, KeyWaiter waiter) {
        Key wanted = new Key(key);
        Queue queue = queues.get(wanted);
        if (queue == null || !queue.waiters.remove(waiter)) {
            return;
        }
        queue.waitersForDeletion -= waiter.waitsForDeletion() ? 1 : 0;
        if (queue.waiters.isEmpty()) {
            queues.remove(wanted);
            touched.remove(wanted);
        }
    }

    /** Must be called after the key was changed or deleted. */
    void touched(byte[] key, boolean exists) {
        Key wanted = new Key(key);
        Queue queue = queues.get(wanted);
        if (queue != null && (exists || queue.waitersForDeletion > 0)) {
            touched.putIfAbsent(wanted, clocks.nanoTime());
        }
    }

    /** Must be called when any key may have changed. */
    void changedAll(Predicate<byte[]> exists) {
        queues.keySet().forEach(key -> touched(key.bytes(), exists.test(key.bytes())));
    }

    /** Must be called after all keys were deleted. */
    void cleared() {
        queues.forEach((key, queue) -> {
            if (queue.waitersForDeletion > 0) {
                touched.putIfAbsent(key, clocks.nanoTime());
            }
        });
    }

    boolean hasTouched() {
        return !touched.isEmpty();
    }

    /** {@link System#nanoTime} of the earliest change among the touched keys. */
    long firstTouchedAtNs() {
        return touched.values().iterator().next();
    }

    List<byte[]> touchedKeys() {
        return touched.keySet().stream().map(Key::bytes).toList();
    }

    byte @Nullable [] pollTouched() {
        announced = false;
        Iterator<Key> keys = touched.keySet().iterator();
        if (!keys.hasNext()) {
            return null;
        }
        byte[] key = keys.next().bytes();
        keys.remove();
        return key;
    }

    Collection<KeyWaiter> waiters(byte[] key) {
        Queue queue = queues.get(new Key(key));
        return queue == null ? List.of() : queue.waiters;
    }

    boolean hasDeletionWaiter(byte[] key) {
        Queue queue = queues.get(new Key(key));
        return queue != null && queue.waitersForDeletion > 0;
    }

    /** Notifies a waiting client that the queues of touched keys must be served, unless this was done already. */
    void announce(Slot slot) {
        if (!touched.isEmpty() && !announced) {
            announced = true;
            waiters(touched.keySet().iterator().next().bytes())
                    .iterator()
                    .next()
                    .keysTouched(slot);
        }
    }

    /** Must be called after the role of this node for the slot has changed. */
    void roleChanged(Slot slot) {
        announced = false;
        Set<KeyWaiter> all = new LinkedHashSet<>();
        queues.values().forEach(queue -> all.addAll(queue.waiters));
        all.forEach(waiter -> waiter.slotChanged(slot));
    }
}
