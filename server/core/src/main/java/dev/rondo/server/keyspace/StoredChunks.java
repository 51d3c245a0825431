package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.ChunkedString;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows the large strings of all slots, and so tells which chunks of a reply count as data already. Each slot reports
 * its changes under its own lock. Thread-safe.
 */
public final class StoredChunks {
    private final Map<Records, Set<ChunkedString>> strings = new ConcurrentHashMap<>();

    /** Called when a key has got a value of any type, or the value has grown. */
    void stored(Records owner, @Nullable Object value) {
        if (value instanceof ChunkedString string && string.isLarge()) {
            strings.computeIfAbsent(owner, same -> ConcurrentHashMap.newKeySet(1))
                    .add(string);
        }
    }

    /** Called when a key has lost a value of any type, before its release. */
    void removed(Records owner, @Nullable Object value) {
        if (value instanceof ChunkedString string && string.isLarge()) {
            Set<ChunkedString> ofOwner = strings.get(owner);
            if (ofOwner != null && ofOwner.remove(string) && ofOwner.isEmpty()) {
                strings.remove(owner);
            }
        }
    }

    void cleared(Records owner) {
        strings.remove(owner);
    }

    /** Calls {@link ChunkedString#peekChunksIfShared} for all large strings. Waits for no lock. */
    public void peek(Consumer<byte[]> visitor) {
        strings.values().forEach(ofOwner -> ofOwner.forEach(string -> string.peekChunksIfShared(visitor)));
    }
}
