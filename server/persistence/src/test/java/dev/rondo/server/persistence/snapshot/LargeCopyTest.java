package dev.rondo.server.persistence.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.stream.StreamId;
import dev.rondo.server.types.stream.StreamValue;
import dev.rondo.server.types.zset.SortedSetValue;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file has large collections as they were at its start, and no client waits while they are encoded. */
class LargeCopyTest {
    private static final List<String> TYPES = List.of("hash", "set", "zset", "list", "stream");
    private static final int ELEMENTS = 6000;
    private static final int ROUNDS = 25;
    private static final byte[] KEY = Ascii.bytes("key");

    @TempDir
    Path folder;

    private final Databases databases = new Databases(NodeRuntime.system(), 2, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final List<Slot> slots = List.of(slot(0, 0), slot(0, 1), slot(1, 0), slot(1, 1));
    private final Slot slot = slot(0, 0);
    private final SplittableRandom random = new SplittableRandom(1); // guarded by the locks
    private final SnapshotBudget.Account account =
            slot.memory().snapshotBudget().open(() -> {});
    private final List<EncodedKeys.Copy> copies = new ArrayList<>();

    private Slot slot(int database, int index) {
        return databases.get(database).slot(index);
    }

    private static void locked(List<Slot> some, Runnable action) {
        SlotLocks locks = new SlotLocks();
        some.forEach(locks::add);
        locks.lock();
        try {
            action.run();
        } finally {
            locks.unlock();
        }
    }

    // ---- values ----

    private Value valueOf(String type, int elements) {
        Value value = switch (type) {
            case "hash" -> new HashValue();
            case "set" -> new SetValue();
            case "zset" -> new SortedSetValue();
            case "list" -> new ListValue();
            default -> new StreamValue();
        };
        for (int i = 0; i < elements; i++) {
            put(value, 100 * elements);
        }
        if (value instanceof HashValue hash && random.nextBoolean()) {
            hash.sample(100, random).forEach(pair -> hash.expireAt(pair.field(), 1000L + random.nextInt(1000)));
        }
        return value;
    }

    /** Adds or overwrites one of so many elements. */
    private void put(Value value, int names) {
        byte[] name = Ascii.bytes("an element with a rather long name, and the number " + random.nextInt(names));
        if (value instanceof HashValue hash) {
            hash.put(name, Ascii.decimal(random.nextLong()), Limits.DEFAULT);
        } else if (value instanceof SetValue set) {
            set.add(name, Limits.DEFAULT);
        } else if (value instanceof SortedSetValue sorted) {
            sorted.put(name, random.nextInt(1000), Limits.DEFAULT);
        } else if (value instanceof ListValue list) {
            list.addFirst(name, Limits.DEFAULT);
        } else if (value instanceof StreamValue stream) {
            stream.add(new StreamId(stream.lastId().ms() + 1, 0), new byte[][] {KEY, name}, 0, Limits.DEFAULT);
        }
    }

    private void removeOne(Value value) {
        if (value instanceof HashValue hash) {
            hash.remove(hash.random(random).field());
        } else if (value instanceof SetValue set) {
            set.remove(set.random(random));
        } else if (value instanceof SortedSetValue sorted) {
            sorted.removeRange(random.nextInt(sorted.count()), 1);
        } else if (value instanceof ListValue list) {
            list.removeLast(1, Limits.DEFAULT);
        } else if (value instanceof StreamValue stream) {
            stream.delete(new StreamId(random.nextLong(stream.lastId().ms()), 0));
        }
    }

    private void overwriteOne(Value value) {
        if (value instanceof HashValue hash) {
            hash.put(hash.random(random).field(), KEY, Limits.DEFAULT);
            hash.expireAt(hash.random(random).field(), 1L + random.nextInt(3000));
        } else if (value instanceof SortedSetValue sorted) {
            sorted.put(sorted.random(random).member(), random.nextDouble(), Limits.DEFAULT);
        } else if (value instanceof ListValue list) {
            list.set(random.nextLong(list.size()), KEY, Limits.DEFAULT);
        }
    }

    /** The size, and a hash of all that a client can see. */
    private static String text(Object value) {
        long[] sum = {0};
        if (value instanceof SetValue set) {
            set.forEach(member -> sum[0] += Arrays.hashCode(member));
        } else if (value instanceof HashValue hash) {
            hash.forEach((name, content) ->
                    sum[0] += Arrays.hashCode(name) * (Arrays.hashCode(content) + 31 * hash.expiryOf(name)));
        } else {
            sum[0] = Arrays.hashCode(DumpPayload.of(value));
        }
        return ((Value) value).size() + " elements " + sum[0];
    }

    // ---- files ----

    private Path write(KeyspaceSnapshot snapshot, boolean compresses) throws IOException {
        Path file = folder.resolve("file");
        try (FileChannel channel = open(file)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            snapshot.write(writer, compresses, 0);
            writer.finish();
        }
        return file;
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    private static Map<String, String> read(Path file) throws Exception {
        Map<String, String> found = new HashMap<>();
        try (InputStream in = Files.newInputStream(file)) {
            RdbFileReader.read(in, Files.size(file), BuiltIns.TYPES, new RdbFileReader.Visitor() {
                private int database;
                private ByteBuffer versions = ByteBuffer.allocate(0);

                @Override
                public void database(int number) {
                    database = number;
                }

                @Override
                public void aux(String name, byte[] value) {
                    versions = ByteBuffer.wrap(value).order(ByteOrder.LITTLE_ENDIAN);
                }

                @Override
                public void key(byte[] key, Object value, long expireAtMs) {
                    String text = text(value) + " until " + expireAtMs + " version " + versions.getLong();
                    assertNull(found.put(database + Ascii.string(key), text), "a key that occurs twice");
                }
            });
        }
        return found;
    }

    // ---- one moment ----

    @Test
    @Tag("slow")
    void theFileShowsTheMomentOfTheImageAndSoDoesACopyForAReplica() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            locked(slots, this::refill);
            Map<String, String> expected = new HashMap<>();
            Map<PieceWriter, String> forReplica = new HashMap<>();
            List<Value> values = new ArrayList<>();
            KeyspaceSnapshot snapshot = KeyspaceSnapshot.take(
                    databases,
                    true,
                    () -> forEachKey((name, entry) -> {
                        Value value = (Value) entry.value();
                        String text = text(value);
                        expected.put(name, text + " until " + entry.expireAtMs() + " version " + entry.version());
                        PieceWriter pieces = new PieceWriter(value);
                        pieces.detach();
                        forReplica.put(pieces, text);
                        values.add(value);
                    }));
            assertEquals(expected, read(writeDuringChanges(snapshot, round % 2 == 0)));
            for (Map.Entry<PieceWriter, String> copy : forReplica.entrySet()) {
                assertEquals(copy.getValue(), text(received(copy.getKey())));
            }
            assertTrue(values.stream().noneMatch(Value::isObserved));
        }
    }

    private void refill() {
        slots.forEach(each -> each.flush(1, true));
        for (int i = 0; i < 2 * TYPES.size(); i++) {
            Slot home = slots.get(random.nextInt(slots.size()));
            Value value = valueOf(TYPES.get(i % TYPES.size()), i < 8 ? ELEMENTS : 200);
            Entry entry = home.add(Ascii.bytes("key" + i), value);
            home.setVersion(entry, random.nextLong());
            home.setExpiry(entry, random.nextBoolean() ? Entry.NO_EXPIRY : random.nextInt(1000));
        }
    }

    private void forEachKey(BiConsumer<String, Entry> visitor) {
        for (Slot each : slots) {
            each.forEach(entry -> visitor.accept(each.database() + Ascii.string(entry.key()), entry));
        }
    }

    private Path writeDuringChanges(KeyspaceSnapshot snapshot, boolean compresses) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        SplittableRandom choice = random.split();
        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
            while (!isOver.get()) {
                Slot one = slots.get(choice.nextInt(slots.size()));
                Slot other = slots.get(choice.nextInt(slots.size()));
                locked(List.of(one, other), () -> change(one, other));
            }
        });
        try {
            return write(snapshot, compresses);
        } finally {
            isOver.set(true);
            changes.get();
        }
    }

    private static Object received(PieceWriter pieces) throws Exception {
        RdbWriter out = RdbWriter.uncompressed();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = pieces.writeNext(out, 1 << 30);
        }
        PieceReader reader = new PieceReader(BuiltIns.TYPES);
        reader.add(out.toByteArray());
        return reader.finish();
    }

    /** Makes one of the changes that commands make. Expiry and eviction remove a key as DEL does. */
    private void change(Slot one, Slot other) {
        Entry entry = one.random(random);
        int kind = random.nextInt(4000);
        if (entry == null) {
            return;
        } else if (kind == 0) {
            one.flush(1, true);
        } else if (kind < 3) {
            one.remove(entry.key(), 1);
        } else if (kind < 5) {
            one.setValue(entry, valueOf("set", 200));
        } else if (kind < 200 && one.index() == other.index() && one != other) {
            one.swap(other);
        } else if (kind < 400) {
            move(one, entry, other, Ascii.bytes("moved" + random.nextLong()));
        } else if (kind < 450) {
            one.setExpiry(entry, random.nextInt(1000));
        } else {
            one.changing(entry);
            Value value = (Value) entry.value();
            overwriteOne(value);
            put(value, 100 * ELEMENTS);
            removeOne(value);
            one.changed(entry);
            one.setVersion(entry, random.nextLong());
        }
    }

    private static void move(Slot from, Entry entry, Slot to, byte[] newKey) {
        from.remove(entry.key(), 1);
        to.add(newKey, entry.value());
    }

    /** Adds a key, takes a snapshot, and returns the copy that a change of the key makes. */
    private EncodedKeys.Copy copyOf(Value value) {
        locked(slots, () -> {
            Entry entry = slot.add(KEY, value);
            new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account).changing(entry);
        });
        return copies.get(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hash", "set", "zset"})
    void eachMemberIsWrittenOnceWhileTheTableGrowsAndShrinks(String type) throws Exception {
        Value value = valueOf(type, ELEMENTS);
        String before = text(value);
        EncodedKeys.Copy copy = copyOf(value);
        RdbWriter out = RdbWriter.uncompressed();
        int version = copy.writeTo(out);
        for (int written = 0; copy.writeMore(out); written++) {
            long size = written == 300 ? 8 * ELEMENTS : written == 1500 ? ELEMENTS / 2 : value.size();
            while (value.size() < size) {
                put(value, Integer.MAX_VALUE);
            }
            while (value.size() > size) {
                removeOne(value);
            }
            overwriteOne(value);
        }
        Path file = folder.resolve("file");
        try (FileChannel channel = open(file)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            writer.keys(out.array(), out.size(), version);
            writer.finish();
        }
        List<String> found = new ArrayList<>();
        try (InputStream in = Files.newInputStream(file)) {
            RdbFileReader.read(in, Files.size(file), BuiltIns.TYPES, (key, loaded, atMs) -> found.add(text(loaded)));
        }
        assertEquals(List.of(before), found);
    }

    @Test
    void aSortedSetIsWrittenFromItsLastMemberToItsFirstAsByRedis() {
        Value value = valueOf("zset", ELEMENTS);
        RdbWriter expected = RdbWriter.uncompressed();
        expected.writeKey(KEY, Entry.NO_EXPIRY, value);
        EncodedKeys.Copy copy = copyOf(value);
        RdbWriter out = RdbWriter.uncompressed();
        copy.writeTo(out);
        while (copy.writeMore(out)) {
            ((SortedSetValue) value).put(Ascii.decimal(random.nextLong()), random.nextInt(1000), Limits.DEFAULT);
        }
        assertArrayEquals(expected.toByteArray(), out.toByteArray());
    }

    // ---- locks ----

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    /** Encoding the value, or only listing its members, would need more memory than this test allows. */
    @ParameterizedTest
    @FieldSource("TYPES")
    void neitherAChangeNorTheSnapshotGoesThroughAValueUnderTheLock(String type) throws IOException {
        Value value = valueOf(type, 100_000);
        copyOf(value).release(); // loads classes
        copies.clear();
        SlotSnapshot[] snapshots = new SlotSnapshot[2];
        locked(
                slots,
                () -> Arrays.setAll(snapshots, i -> new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account)));
        EncodedKeys encoded = new EncodedKeys(false, false, Dialect.RONDO);
        long before = allocatedBytes();
        snapshots[0].write(encoded, () -> {});
        locked(List.of(slot), () -> slot.forEach(snapshots[1]::changing));
        assertEquals(0, encoded.size());
        assertEquals(2, copies.size());
        if (copies.get(0) instanceof LargeCopy copy) {
            assertTrue(copy.writeMore(RdbWriter.uncompressed()));
            assertFalse(slot.isLockedByMe());
        }
        long bytes = allocatedBytes() - before;
        assertTrue(bytes < 600_000, bytes + " bytes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"MOVE", "MOVE over an expired key", "SWAPDB"})
    void aValueThatHasMovedIsReadUnderTheLockOfItsNewSlot(String command) {
        Value value = valueOf("set", ELEMENTS);
        EncodedKeys.Copy copy = copyOf(value);
        Slot other = slot(1, 0);
        locked(slots, () -> {
            switch (command) {
                case "SWAPDB" -> slot.swap(other);
                case "MOVE" -> other.add(KEY, slot.remove(KEY, 1).value());
                default ->
                    other.setValue(other.add(KEY, 1L), slot.remove(KEY, 1).value());
            }
        });
        locked(
                List.of(slot),
                () -> assertTrue(CompletableFuture.supplyAsync(() -> copy.writeMore(RdbWriter.uncompressed()))
                        .orTimeout(10, TimeUnit.SECONDS)
                        .join()));
    }

    // ---- failures ----

    @Test
    void aSnapshotThatFailsStopsObservingAllValues() throws IOException {
        List<Value> values = List.of(valueOf("set", ELEMENTS), valueOf("hash", ELEMENTS));
        locked(
                slots,
                () -> values.forEach(value -> slot.add(Ascii.bytes(value.type().redisName()), value)));
        KeyspaceSnapshot snapshot = KeyspaceSnapshot.take(databases, false, () -> {});
        locked(slots, () -> slot.forEach(slot::changing));
        assertTrue(values.stream().allMatch(Value::isObserved));
        FileChannel closed = open(folder.resolve("file"));
        closed.close();
        assertThrows(IOException.class, () -> snapshot.write(new RdbFileWriter(closed), false, 0));
        snapshot.drop();
        assertTrue(values.stream().noneMatch(Value::isObserved));
    }

    @Test
    void aSnapshotThatFailsBetweenTwoDatabasesStopsObservingTheNextValue() throws IOException {
        Value value = valueOf("set", ELEMENTS);
        Slot other = slot(1, 0);
        locked(slots, () -> {
            slot.add(KEY, 1L);
            other.add(KEY, value);
        });
        KeyspaceSnapshot snapshot = KeyspaceSnapshot.take(databases, false, () -> {});
        locked(slots, () -> other.forEach(other::changing));
        FileChannel closed = open(folder.resolve("file"));
        closed.close();
        assertThrows(IOException.class, () -> snapshot.write(new RdbFileWriter(closed), false, 0));
        snapshot.drop();
        assertFalse(value.isObserved());
    }
}
