package dev.rondo.server.persistence.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.StringEditing;
import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file has all keys of one moment, each once, whatever changes them while it is written. */
class KeyspaceSnapshotTest {
    private static final int DATABASES = 2;
    private static final int SLOTS = 3;
    private static final int KEYS = 400;
    private static final int ROUNDS = 60;

    @TempDir
    Path folder;

    private final Databases databases =
            new Databases(NodeRuntime.system(), DATABASES, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final SnapshotBudget budget = databases.memory().snapshotBudget();

    @Test
    void theFileShowsTheMomentOfTheImage() throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
            SplittableRandom random = new SplittableRandom();
            while (!isOver.get()) {
                change(random);
            }
        });
        try {
            for (int i = 0; i < ROUNDS; i++) {
                Map<String, String> expected = new HashMap<>();
                KeyspaceSnapshot snapshot = KeyspaceSnapshot.take(databases, false, () -> collect(expected));
                assertEquals(expected, written(snapshot));
                snapshot.drop();
            }
        } finally {
            isOver.set(true);
            changes.get();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 100_000})
    void aFullCacheThatEvictsEveryKeyMeanwhileNeedsASmallHeadroom(int valueBytes) throws Exception {
        FullCache cache = new FullCache(valueBytes);
        Map<String, String> expected = new HashMap<>();
        KeyspaceSnapshot snapshot = KeyspaceSnapshot.take(databases, false, () -> collect(expected));
        ByteArrayOutputStream slowDisk = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                while (cache.evicted < 2 * cache.keys && budget.keptBytes() <= FullCache.HEADROOM_BYTES / 4) {
                    cache.replaceOldest();
                }
            }
        };
        RdbFileWriter file = new RdbFileWriter(Channels.newChannel(slowDisk), RdbWriter.VERSION, Dialect.RONDO);
        snapshot.write(file, false, 0);
        file.finish();
        budget.tick();
        assertEquals(0, budget.keptBytes());
        assertEquals(2 * cache.keys, cache.evicted);
        assertEquals(expected, read(slowDisk.toByteArray()));
    }

    @ParameterizedTest
    @ValueSource(ints = {5000, 100_000})
    void aStalledSnapshotOfAFullCacheFailsBeforeTheHeadroomIsUsedUp(int valueBytes) {
        FullCache cache = new FullCache(valueBytes);
        KeyspaceSnapshot snapshot = KeyspaceSnapshot.take(databases, false, () -> {});
        while (cache.evicted * (long) valueBytes < FullCache.HEADROOM_BYTES) {
            cache.replaceOldest();
        }
        assertEquals(1, budget.givenUp());
        budget.tick();
        assertThrows(SnapshotMemoryException.class, () -> written(snapshot));
    }

    private final class FullCache {
        static final long BYTES = 6 << 20;
        static final long HEADROOM_BYTES = BYTES * 15 / 100;

        private final int valueBytes;
        int keys;
        int evicted;

        FullCache(int valueBytes) {
            this.valueBytes = valueBytes;
            NodeMemory memory = databases.memory();
            while (memory.usage().storedBytes() < BYTES) {
                add(keys++);
            }
            memory.limits().heapBytes(memory.usage().storedBytes());
            memory.limits().headroomBytes(HEADROOM_BYTES);
        }

        void replaceOldest() {
            change(evicted, (slot, key) -> slot.remove(key, 1));
            add(keys + evicted++);
        }

        private void add(int number) {
            change(number, (slot, key) -> slot.add(key, Arrays.copyOf(key, valueBytes)));
        }

        private void change(int number, BiConsumer<Slot, byte[]> change) {
            Slot slot = slot(0, number % SLOTS);
            slot.lock();
            try {
                change.accept(slot, Ascii.decimal(number));
            } finally {
                slot.unlock();
            }
        }
    }

    private Slot slot(int database, int index) {
        return databases.get(database).slot(index);
    }

    private void collect(Map<String, String> keys) {
        for (int database = 0; database < DATABASES; database++) {
            for (int index = 0; index < SLOTS; index++) {
                int number = database;
                slot(database, index).forEach(entry -> keys.put(number + ":" + Ascii.string(entry.key()), text(entry)));
            }
        }
    }

    private static String text(Entry entry) {
        return Ascii.string(StringValue.bytes(entry.value())) + " until " + entry.expireAtMs();
    }

    private Map<String, String> written(KeyspaceSnapshot snapshot) throws Exception {
        Path file = folder.resolve("file");
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            snapshot.write(writer, true, 0);
            writer.finish();
        }
        return read(Files.readAllBytes(file));
    }

    private static Map<String, String> read(byte[] file) throws Exception {
        Map<String, String> found = new HashMap<>();
        try (InputStream in = new ByteArrayInputStream(file)) {
            RdbFileReader.read(in, file.length, BuiltIns.TYPES, new RdbFileReader.Visitor() {
                private int database;

                @Override
                public void database(int number) {
                    database = number;
                }

                @Override
                public void key(byte[] key, Object value, long expireAtMs) {
                    String text = Ascii.string(StringValue.bytes(value)) + " until " + expireAtMs;
                    assertNull(found.put(database + ":" + Ascii.string(key), text), "a key that occurs twice");
                }
            });
        }
        return found;
    }

    /** Makes one of the changes that commands make. */
    private void change(SplittableRandom random) {
        int index = random.nextInt(SLOTS);
        SlotLocks locks = new SlotLocks();
        locks.add(slot(0, index));
        locks.add(slot(1, index));
        locks.lock();
        try {
            Slot slot = slot(random.nextInt(DATABASES), index);
            byte[] key = Ascii.bytes(index + "-" + random.nextInt(index == 0 ? 10 : KEYS));
            Entry entry = slot.find(key);
            int kind = random.nextInt(2000);
            if (kind == 0) {
                slot.flush(slot.position().nextVersion(1), true);
            } else if (kind < 4) {
                slot(0, index).swap(slot(1, index));
            } else if (entry == null) {
                slot.add(key, StringValue.of(Ascii.bytes("" + random.nextInt())));
            } else if (kind < 400) {
                slot.remove(key, slot.position().nextVersion(1));
            } else if (kind < 500) {
                rename(slot, entry, Ascii.bytes(index + "-" + random.nextInt(KEYS)));
            } else if (kind < 600) {
                slot.setExpiry(entry, Long.MAX_VALUE - random.nextInt(9));
            } else if (kind < 800) {
                slot.setValue(entry, Ascii.bytes("x".repeat(random.nextInt(200))));
            } else {
                growInPlace(slot, entry, random);
            }
        } finally {
            locks.unlock();
        }
    }

    private static void rename(Slot slot, Entry entry, byte[] newKey) {
        if (slot.find(newKey) == null) {
            slot.remove(entry.key(), slot.position().nextVersion(1));
            slot.add(newKey, entry.value());
        }
    }

    private static void growInPlace(Slot slot, Entry entry, SplittableRandom random) {
        int offset = random.nextInt(100);
        byte[] patch = Ascii.bytes("" + random.nextInt());
        StringEditing.prepare(slot, entry, offset + patch.length);
        entry.string().write(offset, StringBytes.of(patch));
    }
}
