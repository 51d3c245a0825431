package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.rdb.LargeStringWriter;
import dev.rondo.server.rdb.RdbWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A large string that shares its chunks with its key, and goes to the file chunk by chunk. Created under the slot's
 * lock, and then used without it by the thread that writes the snapshot.
 */
final class LargeStringCopy implements EncodedKeys.Copy {
    private final byte[] key;
    private final long expireAtMs;
    private final long version;
    private final ChunkedString string;
    private @Nullable LargeStringWriter chunks; // null until the key is written

    LargeStringCopy(Entry entry, ChunkedString value) {
        this.key = entry.name();
        this.expireAtMs = entry.expireAtMs();
        this.version = entry.version();
        this.string = value.share();
    }

    @Override
    public long version() {
        return version;
    }

    /** The worst case: the key has given up all of its chunks. */
    @Override
    public long ownBytes() {
        return Footprint.ofEntries(1) + key.length + string.length();
    }

    @Override
    public int writeTo(RdbWriter keys) {
        int rdbVersion = keys.beginKey(key, expireAtMs, string);
        chunks = new LargeStringWriter(string, keys);
        return rdbVersion;
    }

    @Override
    public boolean writeMore(RdbWriter keys) {
        LargeStringWriter begun = Objects.requireNonNull(chunks);
        if (!begun.hasNext()) {
            return false;
        }
        begun.writeNext();
        return true;
    }
}
