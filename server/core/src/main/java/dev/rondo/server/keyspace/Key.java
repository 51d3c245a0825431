package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.SeededHash;
import java.util.Arrays;

/**
 * Bytes chosen by a client, such as a key, a key prefix or a channel name, compared by content. Look-ups by such bytes
 * use maps of this type or a {@link dev.rondo.server.encoding.HashTable}. Both have a seeded hash, so no client can
 * choose bytes that make look-ups slow. The array must not change.
 */
public record Key(byte[] bytes) {

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return SeededHash.of(bytes);
    }
}
