package dev.rondo.server.consensus.transaction;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.rdb.DumpPayload;

/**
 * The state of a key.
 *
 * @param version that of the last write to the key
 * @param expireAtMs Unix time in milliseconds, or {@link Entry#NO_EXPIRY}
 * @param sizeBytes the memory of the key, as MEMORY USAGE returns it. The payload can be much smaller
 * @param payload the value, as DUMP returns it; empty for a missing key
 */
record KeySnapshot(byte[] key, long version, long expireAtMs, long sizeBytes, byte[] payload) {
    /** A watched key that does not exist; see {@link MissingKeys}. */
    static KeySnapshot ofMissing(byte[] key, long version) {
        return new KeySnapshot(key, version, Entry.NO_EXPIRY, key.length, new byte[0]);
    }

    boolean exists() {
        return payload.length > 0;
    }

    static KeySnapshot of(Entry entry) {
        return new KeySnapshot(
                entry.key(), entry.version(), entry.expireAtMs(), Footprint.of(entry), DumpPayload.of(entry.value()));
    }
}
