package dev.rondo.server.psync;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The first pass over a source's RDB file. It decodes one value at a time, and learns all that could keep the file from
 * loading. For one thread and one file.
 */
final class SnapshotPrescan implements RdbFileReader.Visitor {
    /** The sizes of a value that must go in pieces. */
    record LargeValue(long encodedBytes, long memoryBytes) {}

    /** The free heap is too small to decode a value. */
    static final class NoRoomException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final List<byte[]> codes = new ArrayList<>();
    /** By the number of bytes from the beginning of the value to the end of the file. */
    final Map<Long, LargeValue> largeValues = new HashMap<>();

    int lastDatabase;
    int longestKeyBytes;
    long memoryBytes;

    private final long roomBytes;
    private final boolean isBesideKeys;
    private @Nullable RdbReader in; // null between two values
    private long start;
    private long expandedBytes;

    SnapshotPrescan(NodeMemory memory) {
        this.roomBytes = memory.policy().maxImportedValueBytes();
        this.isBesideKeys = memory.usage().dataBytes() > StagedRestore.MAX_WHOLE_BYTES;
    }

    /** Whether the keys of this server take a part of the room that is worth mentioning. */
    boolean isBesideKeys() {
        return isBesideKeys;
    }

    /** The stream from which the file must be read. A value that is not compressed grows only by reading. */
    InputStream watch(InputStream file) {
        return new FilterInputStream(file) {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                expanding(0);
                return super.read(into, from, length);
            }
        };
    }

    @Override
    public void function(byte[] code) {
        codes.add(code);
    }

    @Override
    public void database(int number) {
        lastDatabase = Math.max(lastDatabase, number);
    }

    @Override
    public boolean takes(RdbFileReader.EncodedKey key) {
        in = key.in();
        start = in.remaining();
        expandedBytes = 0;
        return false;
    }

    /** The size is exact only at the end. A high estimate protects present keys. Without any, a low one decides. */
    @Override
    public void expanding(long bytes) {
        if (in == null) {
            return;
        }
        expandedBytes += bytes;
        long readBytes = start - in.remaining();
        if ((isBesideKeys ? readBytes + expandedBytes : Math.max(readBytes, expandedBytes / 2)) > roomBytes) {
            throw new NoRoomException();
        }
    }

    @Override
    public void key(byte[] key, Object value, long expireAtMs) {
        long bytes = Footprint.of(key, value);
        memoryBytes += bytes;
        longestKeyBytes = Math.max(longestKeyBytes, key.length);
        if (bytes > StagedRestore.MAX_WHOLE_BYTES) {
            largeValues.put(start, new LargeValue(start - requireNonNull(in).remaining(), bytes));
        }
        in = null;
    }
}
