package dev.rondo.server.persistence.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StringEditing;
import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large slot is written in short steps, whatever happens to its table between them. */
class SlotSnapshotTest {
    private static final int KEYS = 5000;

    @TempDir
    Path folder;

    private final Slot slot =
            Keyspace.ofSlots(NodeRuntime.system(), BuiltIns.TYPES, 0).slot(0);
    private final SnapshotBudget.Account account =
            slot.memory().snapshotBudget().open(() -> {});
    private final List<EncodedKeys.Copy> copies = new ArrayList<>();
    private final EncodedKeys encoded = new EncodedKeys(false, false, Dialect.RONDO);

    @BeforeEach
    void lock() {
        slot.lock();
    }

    @AfterEach
    void unlock() {
        slot.unlock();
    }

    private static byte[] key(int number) {
        return Ascii.bytes(Integer.toString(number));
    }

    private void add(int from, int to, int valueBytes) {
        for (int i = from; i < to; i++) {
            slot.add(key(i), new byte[valueBytes]);
        }
    }

    private void remove(int from, int to) {
        for (int i = from; i < to; i++) {
            slot.remove(key(i), 1);
        }
    }

    @Test
    void theFirstPartNeedsNoListOfAllKeys() throws IOException {
        add(0, 200_000, 1);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        List<Long> allocated = new ArrayList<>(List.of(threads.getCurrentThreadAllocatedBytes()));
        new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account)
                .write(encoded, () -> allocated.add(threads.getCurrentThreadAllocatedBytes()));
        long bytes = allocated.get(1) - allocated.get(0);
        assertTrue(bytes < 2_000_000, bytes + " bytes");
    }

    @Test
    void shortStringsAreWrittenWithoutACopy() throws IOException {
        add(0, KEYS, 1000);
        new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account).write(encoded, () -> {}); // loads classes
        SlotSnapshot snapshot = new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (FileChannel channel =
                FileChannel.open(folder.resolve("file"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            RdbFileWriter file = new RdbFileWriter(channel);
            file.database(0, 0, 0);
            encoded.writeTo(file);
            long before = threads.getCurrentThreadAllocatedBytes();
            snapshot.write(encoded, () -> {});
            long each = (threads.getCurrentThreadAllocatedBytes() - before) / KEYS;
            assertTrue(each < 128, each + " bytes for each key"); // its entry is a new object
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-12", "012", "3000000000", "text", "again, again, again, again, again, again"})
    void aPackedStringIsEncodedLikeAnyOther(String text) {
        byte[] bytes = Ascii.bytes(text);
        Entry entry = slot.add(bytes, bytes);
        assertTrue(entry.isPackedString());
        RdbWriter expected = new RdbWriter();
        RdbWriter inPlace = new RdbWriter();
        assertEquals(
                expected.writeKey(bytes, 77, bytes),
                inPlace.writeStringKey(entry.array(), entry.keyStart(), entry.keyEnd(), entry.valueEnd(), 77));
        assertArrayEquals(expected.toByteArray(), inPlace.toByteArray());
    }

    @Test
    void longStringsAreLeftToTheOutput() throws Exception {
        add(0, 3, 100_000);
        new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account).write(encoded, () -> {});
        assertEquals(0, encoded.size());
        assertEquals(List.of(0, 1, 2), writtenKeys());
    }

    @ParameterizedTest
    @ValueSource(ints = {100_000, 1_000_000})
    void aLongStringIsWrittenAsItWasThoughItsChunksChangeAndAreFreed(int length) throws IOException {
        Entry entry = slot.add(key(0), new byte[length]);
        RdbWriter expected = RdbWriter.uncompressed();
        expected.writeKey(key(0), Entry.NO_EXPIRY, new byte[length]);
        new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account).write(encoded, () -> {});

        StringEditing.prepare(slot, entry, length + 1);
        entry.string().set(5, 1);
        remove(0, 1);
        RdbWriter written = RdbWriter.uncompressed();
        copies.get(0).writeTo(written);
        assertFalse(copies.get(0).writeMore(written));
        assertArrayEquals(expected.toByteArray(), written.toByteArray());
    }

    @Test
    @Tag("slow")
    void eachKeyIsWrittenOnceWhileTheTableGrowsAndShrinks() throws Exception {
        add(0, KEYS, 50);
        SplittableRandom random = new SplittableRandom(1);
        new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account).write(encoded, () -> {
            if (slot.size() > KEYS) {
                remove(KEYS, slot.size());
            } else {
                add(KEYS, KEYS + random.nextInt(20 * KEYS), 1);
            }
        });
        assertEquals(IntStream.range(0, KEYS).boxed().toList(), writtenKeys());
    }

    @Test
    void eachKeyIsWrittenOnceIfTheSlotIsEmptiedMidway() throws Exception {
        add(0, KEYS, 50);
        new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account).write(encoded, () -> {
            remove(0, 100);
            add(KEYS, KEYS + 100, 1);
            slot.flush(1, true);
        });
        assertEquals(IntStream.range(0, KEYS).boxed().toList(), writtenKeys());
    }

    @Test
    void theSnapshotFailsIfThereIsNoMemoryToCopyAKey() {
        add(0, 3, 1);
        SlotSnapshot snapshot = new SlotSnapshot(
                slot,
                0,
                Dialect.RONDO,
                copy -> {
                    throw new OutOfMemoryError();
                },
                account);
        remove(0, 1);
        assertThrows(IllegalStateException.class, () -> snapshot.write(encoded, () -> {}));
    }

    @Test
    void anEmptiedSlotCountsUntilItIsWrittenAndNewKeysCostNothing() throws IOException {
        add(0, 10, 1000);
        SlotSnapshot snapshot = new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account);
        add(10, 20, 1);
        remove(10, 15);
        assertEquals(0, keptBytes());
        long expected = slot.bytes();
        slot.clear();
        assertEquals(expected, keptBytes());
        snapshot.write(encoded, () -> {});
        assertEquals(0, keptBytes());
    }

    @Test
    void theRecordsOfAnEmptiedSlotAreFreedWhenItsSnapshotIsDropped() {
        add(0, 10, 1);
        SlotSnapshot snapshot = new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account);
        slot.clear();
        assertEquals(0, slot.memory().allocator().lazyFree().pendingKeys());
        snapshot.drop();
        assertEquals(10, slot.memory().allocator().lazyFree().pendingKeys());
    }

    @Test
    void aLargeValueCountsOnlyWhenItsKeyHasLostIt() {
        Entry entry = slot.add(key(0), new byte[1 << 20]);
        SlotSnapshot snapshot = new SlotSnapshot(slot, 0, Dialect.RONDO, copies::add, account);
        slot.setExpiry(entry, Long.MAX_VALUE);
        assertEquals(0, keptBytes());
        slot.setValue(entry, 1L);
        assertTrue(keptBytes() >= 1 << 20);
        snapshot.drop();
        copies.forEach(EncodedKeys.Copy::release);
        assertEquals(0, keptBytes());
    }

    private long keptBytes() {
        slot.memory().snapshotBudget().tick();
        return slot.memory().snapshotBudget().keptBytes();
    }

    private List<Integer> writtenKeys() throws Exception {
        Path file = folder.resolve("file");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            writer.database(0, 0, 0);
            for (EncodedKeys.Copy copy : copies) {
                encoded.add(copy, writer);
            }
            encoded.writeTo(writer);
            writer.finish();
        }
        List<Integer> found = new ArrayList<>();
        try (InputStream in = Files.newInputStream(file)) {
            RdbFileReader.read(in, Files.size(file), BuiltIns.TYPES, new RdbFileReader.Visitor() {
                @Override
                public void database(int number) {}

                @Override
                public void key(byte[] key, Object value, long expireAtMs) {
                    found.add(Integer.parseInt(Ascii.string(key)));
                }
            });
        }
        return found.stream().sorted().toList();
    }
}
