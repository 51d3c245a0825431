package dev.rondo.server.persistence.snapshot;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Waits;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.IntactFile;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the empty databases of a node from an RDB file. Can leave out keys that have expired.
 * One thread reads the file, and others add the keys to their slots.
 */
public final class SnapshotLoader implements RdbFileReader.Visitor, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SnapshotLoader.class);
    private static final int BATCH_KEYS = 500;
    private static final int BATCHES_PER_THREAD = 4;

    /** The names of fields that only the files of cluster nodes have. */
    public static final String POSITIONS = "rondo-slots";

    static final String VERSIONS = "rondo-versions";
    public static final String LIBRARIES = "rondo-libraries";

    private record Item(Database database, byte[] key, Object value, long expireAtMs, long version) {}

    private final NodeRuntime runtime;
    private final Databases databases;
    private final boolean keepsExpired;
    private final long nowMs;
    private final Map<String, String> facts = new HashMap<>();
    private ByteBuffer versions = ByteBuffer.allocate(0); // of the next keys
    private final List<byte[]> libraries = new ArrayList<>();
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong expired = new AtomicLong();
    private final int threads;
    private final int maxWaiting;
    private final ExecutorService adders;
    private final Semaphore free;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final ImportingSlots importing = new ImportingSlots();
    private @Nullable Path file; // null if no value may be quarantined
    private @Nullable IntactFile intact;
    private Database database;
    private List<Item> batch = new ArrayList<>(BATCH_KEYS);

    /**
     * Loads into empty databases.
     *
     * @param keepsExpired whether to load keys that have expired. This is necessary if an AOF follows, which may extend
     *     their expiry
     */
    public SnapshotLoader(Databases databases, boolean keepsExpired, long nowMs) {
        this.runtime = databases.runtime();
        this.threads = Math.max(1, runtime.processors() / 2);
        this.maxWaiting = BATCHES_PER_THREAD * threads;
        this.adders = runtime.newExecutor("loader", threads);
        this.free = new Semaphore(maxWaiting);
        this.keepsExpired = keepsExpired;
        this.databases = databases;
        this.nowMs = nowMs;
        this.database = new Database(databases.get(0), 0);
    }

    /** Names the file. If Rondo wrote it and it is intact, a value that can't be decoded is then quarantined. */
    public SnapshotLoader quarantiningIn(Path path) {
        file = path;
        return this;
    }

    /** The code of the function libraries. */
    public List<byte[]> libraries() {
        return libraries;
    }

    /** The value of a field; null if the file does not have it. */
    public @Nullable String fact(String name) {
        return facts.get(name);
    }

    /** The number of keys that were loaded so far. */
    public long keys() {
        return keys.get();
    }

    /** The number of keys that had expired. */
    public long expired() {
        return expired.get();
    }

    // ---- the thread that reads ----

    @Override
    public void aux(String name, byte[] value) {
        if (name.equals(VERSIONS)) {
            versions = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
        } else {
            facts.put(name, Ascii.string(value));
        }
    }

    @Override
    public void importingSlots(int first, int last) {
        if (!keepsExpired) {
            importing.add(first, last);
        }
    }

    @Override
    public void function(byte[] code) {
        libraries.add(code);
    }

    @Override
    public void database(int number) throws RdbFormatException {
        if (number >= databases.capacity()) {
            throw new RdbFormatException("keys of database " + number + ", but the directive databases allows only "
                    + databases.count() + " databases");
        }
        database = new Database(databases.get(number), number);
    }

    @Override
    public @Nullable Object undecodable(RdbFileReader.EncodedKey key, long remainingBytes, Exception cause)
            throws RdbFormatException {
        if (file == null || !facts.containsKey(FileFormat.NAME)) {
            return null;
        }
        try {
            intact = intact == null ? IntactFile.of(file) : intact;
            if (intact == null) {
                return null;
            }
            intact.skipRest(key, remainingBytes);
        } catch (IOException e) {
            throw new RdbFormatException("the bytes can't be read: " + e.getMessage(), e);
        }
        log.error(
                "The key {} of database {} in {} can't be decoded, and is quarantined. It needs a repair",
                databases.forLog(key.name()),
                database.number(),
                file,
                cause);
        return new QuarantinedValue(
                "its saved value can't be decoded: " + cause.getMessage(), QuarantinedValue.LastState.LOST);
    }

    @Override
    public void key(byte[] key, Object value, long expireAtMs) throws RdbFormatException {
        if (importing.contains(key)) {
            return;
        }
        long version = versions.remaining() < Long.BYTES ? 0 : versions.getLong();
        if (!keepsExpired && expireAtMs >= 0 && expireAtMs < nowMs) {
            expired.incrementAndGet();
            return;
        }
        batch.add(new Item(database, key, value, expireAtMs, version));
        if (batch.size() == BATCH_KEYS) {
            submit();
        }
    }

    private void submit() throws RdbFormatException {
        List<Item> full = batch;
        batch = new ArrayList<>(BATCH_KEYS);
        runtime.awaitUninterruptibly(free::tryAcquire, Waits.FOREVER);
        adders.execute(() -> {
            try {
                addAll(full);
            } catch (RdbFormatException | RuntimeException | Error e) {
                failure.compareAndSet(null, e);
            } finally {
                free.release();
            }
        });
        checkFailure();
    }

    private void checkFailure() throws RdbFormatException {
        Throwable first = failure.get();
        if (first instanceof OutOfMemoryError error) {
            throw error;
        }
        if (first != null) {
            throw new RdbFormatException(String.valueOf(first.getMessage()), first);
        }
    }

    /** Waits until all keys are in their slots. */
    public void finish() throws RdbFormatException {
        submit();
        runtime.awaitUninterruptibly((timeout, unit) -> free.tryAcquire(maxWaiting, timeout, unit), Waits.FOREVER);
        free.release(maxWaiting);
        checkFailure();
    }

    @Override
    public void close() {
        adders.shutdownNow();
    }

    // ---- the threads that add ----

    private void addAll(List<Item> items) throws RdbFormatException {
        for (Item item : items) {
            add(item);
        }
        keys.addAndGet(items.size());
    }

    private void add(Item item) throws RdbFormatException {
        if (item.value instanceof Value collection) {
            collection.fit(databases.limits());
        }
        Slot slot = item.database.keyspace().slotOf(item.key);
        byte[] key = item.database.keyOf(item.key);
        slot.lock();
        try {
            if (slot.find(key) != null) {
                throw new RdbFormatException("a key that occurs twice");
            }
            Entry entry = slot.add(key, item.value);
            databases.memory().eviction().added(entry, nowMs);
            if (item.expireAtMs >= 0) {
                slot.setExpiry(entry, item.expireAtMs);
            }
            slot.setVersion(entry, item.version == 0 ? slot.position().nextVersion(nowMs) : item.version);
        } finally {
            slot.unlock();
        }
    }
}
