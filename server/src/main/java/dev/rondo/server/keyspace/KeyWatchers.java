package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The clients that watch keys of a slot. Exists only while a key is watched. Guarded by the slot's lock. */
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
        byKey.getOrDefault(new Key(key), List.of()).forEach(KeyWatcher::keyTouched);
    }

    /** Notifies the clients that watch any of the chosen keys. */
    void touched(Predicate<byte[]> chosen) {
        byKey.forEach((key, those) -> {
            if (chosen.test(key.bytes())) {
                those.forEach(KeyWatcher::keyTouched);
            }
        });
    }
}
