package dev.rondo.server.pubsub;

import dev.rondo.server.keyspace.Key;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** Subscriptions by name. Names without subscriptions are not kept. Thread-safe. Only changes take a lock. */
final class Topics {
    /**
     * The map is replaced by a copy when it once had this many times more names. A map never shrinks, and each message
     * visits all buckets of the patterns.
     */
    private static final int SHRINK_RATIO = 8;

    private final AtomicInteger total;
    private volatile Map<Key, Set<Subscription>> byName = new ConcurrentHashMap<>();
    private int mostNames; // of the present map; guarded by this

    Topics() {
        this(new AtomicInteger());
    }

    /** @param total counts the names of several instances together */
    Topics(AtomicInteger total) {
        this.total = total;
    }

    synchronized void add(Key name, Subscription subscription) {
        int before = byName.size();
        byName.computeIfAbsent(name, n -> ConcurrentHashMap.newKeySet(1)).add(subscription);
        total.addAndGet(byName.size() - before);
        mostNames = Math.max(mostNames, byName.size());
    }

    synchronized void remove(Key name, Subscription subscription) {
        Set<Subscription> present = byName.get(name);
        if (present != null && present.remove(subscription) && present.isEmpty()) {
            byName.remove(name);
            total.decrementAndGet();
            if (byName.size() < mostNames / SHRINK_RATIO) {
                byName = new ConcurrentHashMap<>(byName); // the old map stays intact for publishers that still read it
                mostNames = byName.size();
            }
        }
    }

    Set<Subscription> of(Key name) {
        return byName.getOrDefault(name, Set.of());
    }

    /** A view that lacks no name which stays while it is read. */
    Set<Key> names() {
        return byName.keySet();
    }

    int size() {
        return byName.size();
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    void forEach(BiConsumer<Key, Set<Subscription>> action) {
        byName.forEach(action);
    }
}
