package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The clients that watch keys of a slot. Exists only while a key is watched. Guarded by the slot's lock.
 *
 * <p>The first change of a key ends its watches. Further changes mean nothing to these clients, and idle ones would
 * slow down every write.
 */
final class KeyWatchers {
    private final Map<Key, List<KeyWatcher>> byKey = new HashMap<>();

    void add(byte[] key, KeyWatcher watcher) {
        byKey.computeIfAbsent(new Key(key), k -> new ArrayList<>(1)).add(watcher);
    }

    void remove(byte[] key, KeyWatcher watcher) {
        Key watched = new Key(key);
        List<KeyWatcher> present = byKey.get(watched);
        if (present != null && present.remove(watcher) && present.isEmpty()) {
            byKey.remove(watched);
        }
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /** Notifies the clients that watch the key. */
    void touched(byte[] key) {
        List<KeyWatcher> those = byKey.remove(new Key(key));
        if (those != null) {
            those.forEach(KeyWatcher::keyTouched);
        }
    }

    /** Notifies the clients that watch any of the chosen keys. */
    void touched(Predicate<byte[]> chosen) {
        byKey.keySet().stream().map(Key::bytes).filter(chosen).toList().forEach(this::touched);
    }
}
