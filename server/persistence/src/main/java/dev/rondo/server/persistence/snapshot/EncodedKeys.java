package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.datatype.FrozenMembers;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.rdb.UnloadableValueException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keys of one database that are encoded for a file, and not written yet. One object serves a whole file. Used by one
 * thread.
 */
final class EncodedKeys {
    /** Size of the encoded keys that are written together. A single value can be larger. */
    private static final int WRITTEN_BYTES = 1 << 16;

    /** A collection that takes more memory is encoded without the lock. Up to this size, it takes about 0.5 ms. */
    private static final int MAX_LOCKED_COLLECTION_BYTES = 1 << 18;

    /** A key before its first change. Later changes do not affect it. */
    interface Copy {
        /** Copies a key of a locked slot while a client waits. */
        static Copy of(Slot slot, Entry entry, Dialect dialect) {
            Object value = entry.value();
            String unloadable = dialect.unloadableKind(value);
            if (unloadable != null) {
                return new UnloadableCopy(entry.name(), unloadable, entry.version());
            }
            if (value instanceof ChunkedString string && string.isLarge()) {
                return new SharingCopy(entry, string.share());
            }
            if (StringValue.isString(value)) {
                return new StringCopy(entry.name(), entry.expireAtMs(), StringValue.copy(value), entry.version());
            }
            if (value instanceof Value collection && isLarge(collection)) {
                FrozenMembers<?> members = FrozenMembers.of(entry.name(), entry.expireAtMs(), collection, dialect);
                return members == null // the copy of a list or stream shares its nodes
                        ? new SharingCopy(entry, collection.copy())
                        : new LargeCopy(slot, collection, members, entry.version());
            }
            RdbWriter bytes = new RdbWriter(dialect, false);
            int rdbVersion = bytes.writeKey(entry.name(), entry.expireAtMs(), value);
            return new EncodedCopy(bytes.toByteArray(), rdbVersion, entry.version());
        }

        /** The version of the last write of the key. */
        long version();

        /** Writes the key or its start, and returns the RDB version that a reader must support. */
        int writeTo(RdbWriter keys);

        /** Writes more of the key, without a lock, because the writer may drain. Returns false at the end. */
        default boolean writeMore(RdbWriter keys) {
            return false;
        }

        /** About the memory that only this copy keeps. Never changes. */
        default long ownBytes() {
            return 0;
        }

        /** Must be called once, when the copy is written or given up. */
        default void release() {}
    }

    /** Fails the snapshot in its own thread, so that the client's write succeeds. */
    private record UnloadableCopy(byte[] key, String kind, long version) implements Copy {
        @Override
        public int writeTo(RdbWriter keys) {
            throw new UnloadableValueException(key, kind, keys.dialect());
        }
    }

    /** A string that nobody changes. It is encoded later, without the lock. */
    private record StringCopy(byte[] key, long expireAtMs, Object value, long version) implements Copy {
        @Override
        public long ownBytes() {
            return Footprint.ofEntries(1) + key.length + StringValue.length(value);
        }

        @Override
        public int writeTo(RdbWriter keys) {
            return keys.writeKey(key, expireAtMs, value);
        }
    }

    /** A copy of a large value that shares its parts with the key. It is encoded later, without the lock. */
    private record SharingCopy(byte[] key, long expireAtMs, long version, Object value) implements Copy {
        SharingCopy(Entry entry, Object value) {
            this(entry.name(), entry.expireAtMs(), entry.version(), value);
        }

        @Override
        public int writeTo(RdbWriter keys) {
            return keys.beginKey(key, expireAtMs, value);
        }

        @Override
        public boolean writeMore(RdbWriter keys) {
            keys.writeValue(value);
            return false;
        }
    }

    private record EncodedCopy(byte[] bytes, int rdbVersion, long version) implements Copy {
        @Override
        public long ownBytes() {
            return Footprint.ofEntries(1) + bytes.length;
        }

        @Override
        public int writeTo(RdbWriter keys) {
            keys.writeBytes(bytes, 0, bytes.length);
            return rdbVersion;
        }
    }

    private final RdbWriter keys;
    private final @Nullable RdbWriter versions; // 8 bytes for each key; null without a cluster
    private int rdbVersion; // the highest one that a reader must support so far
    private long movedBytes; // total size of what was moved to the file

    /**
     * Creates an empty object.
     *
     * @param compresses whether to compress strings
     * @param hasVersions whether the file needs the versions of the keys
     */
    EncodedKeys(boolean compresses, boolean hasVersions, Dialect dialect) {
        keys = new RdbWriter(dialect, compresses);
        versions = hasVersions ? RdbWriter.uncompressed() : null;
    }

    /** Whether a collection of a slot is too large to be encoded under the lock. */
    static boolean isLarge(Value collection) {
        return collection.accountedBytes() > MAX_LOCKED_COLLECTION_BYTES;
    }

    /** Size of the keys in bytes. */
    int size() {
        return keys.size();
    }

    /** Adds an entry. The caller passes its value, because {@link Entry#value} may make a copy each time. */
    void add(Entry entry, Object value) {
        add(keys.writeKey(entry.name(), entry.expireAtMs(), value), entry.version());
    }

    /** Adds an entry with a {@linkplain Entry#isPackedString packed string}, and copies neither key nor value first. */
    void addPackedString(Entry entry) {
        int ofKey = keys.writeStringKey(
                entry.array(), entry.nameStart(), entry.keyEnd(), entry.valueEnd(), entry.expireAtMs());
        add(ofKey, entry.version());
    }

    /** Adds a copy and releases it. Moves a long one to the file in parts. Returns its size in bytes. */
    long add(Copy copy, RdbFileWriter file) throws IOException {
        long before = movedBytes + keys.size();
        try {
            add(copy.writeTo(keys), copy.version());
            keys.writeThrough(() -> writeTo(file), () -> {
                for (boolean hasMore = true; hasMore; ) {
                    hasMore = copy.writeMore(keys);
                }
            });
        } finally {
            copy.release();
        }
        // The file gets versions before their keys. If it has the start of this key, it needs the rest first.
        if (movedBytes > before) {
            writeTo(file);
        }
        return movedBytes + keys.size() - before;
    }

    private void add(int ofKey, long version) {
        rdbVersion = Math.max(rdbVersion, ofKey);
        if (versions != null) {
            versions.writeLittleEndian(version, Long.BYTES);
        }
    }

    /** Moves the keys to the file, unless they are few. */
    void writeIfEnough(RdbFileWriter file) throws IOException {
        if (keys.size() >= WRITTEN_BYTES) {
            writeTo(file);
        }
    }

    /** Moves the keys to the file. */
    void writeTo(RdbFileWriter file) throws IOException {
        if (keys.size() == 0) {
            return;
        }
        if (versions != null && versions.size() > 0) { // there are none in the middle of a key
            file.aux(SnapshotLoader.VERSIONS, versions.toByteArray());
            versions.reset();
        }
        file.keys(keys.array(), keys.size(), rdbVersion);
        movedBytes += keys.size();
        keys.reset();
    }
}
