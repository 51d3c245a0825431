package dev.rondo.server.disk;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.persistence.RdbFileWriter;
import dev.rondo.server.persistence.RdbWriter;
import dev.rondo.server.type.StringValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keys of one database that are encoded for a file, and not written yet. One object serves a whole file. Used by one
 * thread.
 */
final class EncodedKeys {
    /** A key before its first change. Later changes do not affect it. */
    sealed interface Copy {
        /** Copies a key while a client waits. */
        static Copy of(Entry entry) {
            Object value = entry.value();
            if (StringValue.isString(value)) {
                return new StringCopy(
                        entry.key(), entry.expireAtMs(), StringValue.copy(value), entry.version()); // encoded later
            }
            RdbWriter bytes = RdbWriter.uncompressed();
            int rdbVersion = bytes.writeKey(entry.key(), entry.expireAtMs(), value);
            return new EncodedCopy(bytes.toByteArray(), rdbVersion, entry.version());
        }

        /** The version of the last write of the key. */
        long version();

        /** Writes the key, and returns the RDB version that a reader must support. */
        int writeTo(RdbWriter keys);
    }

    private record StringCopy(byte[] key, long expireAtMs, Object value, long version) implements Copy {
        @Override
        public int writeTo(RdbWriter keys) {
            return keys.writeKey(key, expireAtMs, value);
        }
    }

    private record EncodedCopy(byte[] bytes, int rdbVersion, long version) implements Copy {
        @Override
        public int writeTo(RdbWriter keys) {
            keys.writeBytes(bytes, 0, bytes.length);
            return rdbVersion;
        }
    }

    private final RdbWriter keys;
    private final @Nullable RdbWriter versions; // 8 bytes for each key; null without a cluster
    private int rdbVersion; // the highest one that a reader must support so far

    /**
     * Creates an empty object.
     *
     * @param compresses whether to compress strings
     * @param hasVersions whether the file needs the versions of the keys
     */
    EncodedKeys(boolean compresses, boolean hasVersions) {
        keys = compresses ? new RdbWriter() : RdbWriter.uncompressed();
        versions = hasVersions ? RdbWriter.uncompressed() : null;
    }

    /** Size of the keys in bytes. */
    int size() {
        return keys.size();
    }

    /** Adds an entry. The caller passes its value, because {@link Entry#value} may make a copy each time. */
    void add(Entry entry, Object value) {
        add(keys.writeKey(entry.key(), entry.expireAtMs(), value), entry.version());
    }

    void add(Copy copy) {
        add(copy.writeTo(keys), copy.version());
    }

    private void add(int ofKey, long version) {
        rdbVersion = Math.max(rdbVersion, ofKey);
        if (versions != null) {
            versions.writeLittleEndian(version, Long.BYTES);
        }
    }

    /** Moves the keys to the file. */
    void writeTo(RdbFileWriter file) throws IOException {
        if (keys.size() == 0) {
            return;
        }
        if (versions != null) {
            file.aux(SnapshotLoader.VERSIONS, versions.toByteArray());
            versions.reset();
        }
        file.keys(keys.array(), keys.size(), rdbVersion);
        keys.reset();
    }
}
