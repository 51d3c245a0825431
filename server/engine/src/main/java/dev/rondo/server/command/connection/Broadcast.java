package dev.rondo.server.command.connection;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.TrackingOptions;
import dev.rondo.server.command.Timer;
import dev.rondo.server.keyspace.ChangeListener;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.TrackingTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends invalidation messages to clients that track keys by prefix (CLIENT TRACKING BCAST). One message covers all keys
 * with a prefix that a batch of requests changed, in sorted order. Thread-safe. Under a slot's lock, a change costs one
 * lookup for each distinct prefix length, and a map entry.
 */
final class Broadcast implements ChangeListener {
    /** Maximum number of keys per message. A full message is sent at once. */
    private static final int KEYS_PER_MESSAGE = 4096;
    /**
     * Delay of the message that invalidates everything. It merges the calls of {@link #changesMissed} within this time.
     */
    private static final long SIGHT_MS = 10;

    private static final Object NOBODY = new Object();

    private final Supplier<TrackingTable> table;
    private final Timer timer;
    private final AtomicBoolean losingSight = new AtomicBoolean();
    private final AtomicBoolean sending = new AtomicBoolean();
    /** Prefixes by their length. Changed under this object's monitor, and read without it. */
    private final Map<Integer, Map<Key, Prefix>> byLength = new ConcurrentSkipListMap<>();
    /** The prefixes with changed keys, so that sending does not visit the others. */
    private final Queue<Prefix> unsent = new ConcurrentLinkedQueue<>();

    private int prefixCount; // guarded by this

    Broadcast(Supplier<TrackingTable> table, Timer timer) {
        this.table = table;
        this.timer = timer;
    }

    /** The clients that track one prefix, and the changed keys that they have not received yet. */
    private static final class Prefix {
        final byte[] bytes;
        final Set<ClientTracking> clients = ConcurrentHashMap.newKeySet();
        private Map<byte[], Object> changed = newKeys();

        Prefix(byte[] bytes) {
            this.bytes = bytes;
        }

        byte[] bytes() {
            return bytes;
        }

        private static Map<byte[], Object> newKeys() {
            return new TreeMap<>(Comparator.comparing(key -> key, Arrays::compareUnsigned));
        }

        /**
         * Adds a changed key and its latest writer. Returns true for the first key, for which a message must be
         * scheduled.
         */
        synchronized boolean add(byte[] key, Object by) {
            changed.put(key, by);
            return changed.size() == 1;
        }

        synchronized boolean isFull() {
            return changed.size() >= KEYS_PER_MESSAGE;
        }

        private synchronized Map<byte[], Object> take() {
            Map<byte[], Object> taken = changed;
            changed = newKeys();
            return taken;
        }

        void send() {
            Map<byte[], Object> keys = take();
            if (keys.isEmpty()) {
                return;
            }
            Invalidation toAll = new Invalidation(keys.keySet());
            for (ClientTracking client : clients) {
                TrackingOptions options = client.options();
                if (options != null && options.noLoop()) {
                    sendOthers(client, keys);
                } else {
                    client.invalidate(toAll);
                }
            }
        }

        private void sendOthers(ClientTracking client, Map<byte[], Object> keys) {
            List<byte[]> others = new ArrayList<>();
            keys.forEach((key, by) -> {
                if (by != client) {
                    others.add(key);
                }
            });
            if (!others.isEmpty()) {
                client.invalidate(new Invalidation(others));
            }
        }
    }

    // ---- tracking clients ----

    synchronized void add(ClientTracking client, byte[] prefix) {
        Map<Key, Prefix> same = byLength.computeIfAbsent(prefix.length, length -> new ConcurrentHashMap<>());
        Prefix present = same.computeIfAbsent(new Key(prefix), name -> new Prefix(prefix));
        if (present.clients.isEmpty()) {
            countPrefixes(1);
        }
        present.clients.add(client);
    }

    synchronized void remove(ClientTracking client, byte[] prefix) {
        Key name = new Key(prefix);
        Map<Key, Prefix> same = byLength.getOrDefault(prefix.length, Map.of());
        Prefix present = same.get(name);
        if (present != null && present.clients.remove(client) && present.clients.isEmpty()) {
            same.remove(name);
            if (same.isEmpty()) {
                byLength.remove(prefix.length);
            }
            countPrefixes(-1);
        }
    }

    private void countPrefixes(int added) {
        prefixCount += added;
        table.get().listener(prefixCount == 0 ? null : this, prefixCount);
    }

    // ---- changes ----

    @Override
    public void changed(byte[] key, @Nullable Object by) {
        byLength.forEach((length, prefixes) -> {
            if (length <= key.length) {
                Prefix prefix = prefixes.get(new Key(length == key.length ? key : Arrays.copyOf(key, length)));
                if (prefix != null) {
                    changed(prefix, key, by instanceof Client client ? client : null);
                }
            }
        });
    }

    /** The first key schedules a message after the current batch of requests. Later keys join this message. */
    private void changed(Prefix prefix, byte[] key, @Nullable Client by) {
        ClientTracking tracking = by == null ? null : ClientTracking.of(by);
        boolean first = prefix.add(key, tracking == null ? NOBODY : tracking);
        if (first) {
            unsent.add(prefix);
        }
        if (first && sending.compareAndSet(false, true)) {
            if (by == null) {
                timer.after(0, this::send);
            } else {
                by.connection().execute(this::send);
            }
        } else if (prefix.isFull()) {
            prefix.send();
        }
    }

    /** Sends the messages in the order of their prefixes' bytes, as Redis does. */
    private void send() {
        sending.set(false); // first, so that keys added from now on schedule a new message
        List<Prefix> due = new ArrayList<>();
        for (Prefix prefix = unsent.poll(); prefix != null; prefix = unsent.poll()) {
            due.add(prefix);
        }
        due.sort(Comparator.comparing(Prefix::bytes, Arrays::compareUnsigned));
        due.forEach(Prefix::send);
    }

    @Override
    public void changesMissed() {
        if (losingSight.compareAndSet(false, true)) {
            timer.after(SIGHT_MS, () -> {
                losingSight.set(false);
                Invalidation everything = new Invalidation(null);
                for (Map<Key, Prefix> same : byLength.values()) {
                    same.values().forEach(prefix -> prefix.clients.forEach(client -> client.invalidate(everything)));
                }
            });
        }
    }
}
