package dev.rondo.server.persistence.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.IdleScript;
import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.command.RandomCommand;
import dev.rondo.server.consensus.data.GroupKeys;
import dev.rondo.server.consensus.data.GroupReplica;
import dev.rondo.server.consensus.data.SlotRange;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckpointFileTest {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final String OTHER = "{other50}";
    private static final int GROUP = SlotGroups.of(KeySlot.of(Ascii.bytes(OTHER)));

    @TempDir
    Path folder;

    private final Databases databases = empty();
    private final Slot slot = slots(databases).get(0);

    private static Databases empty() {
        return Databases.sharded(NodeRuntime.system(), 1, BuiltIns.TYPES);
    }

    /** Two slots of one group. */
    private static List<Slot> slots(Databases of) {
        return Stream.of("{t}", OTHER)
                .map(key -> of.get(0).slotOf(Ascii.bytes(key)))
                .toList();
    }

    private static GroupReplica stateOf(Databases of) {
        GroupKeys keys =
                new SlotRange(of, GROUP, () -> fail("no record comes"), (slot, version, nowMs, effect, value) -> null);
        return new GroupReplica(keys, state -> {}, () -> fail("no record comes"), new Quarantine(of));
    }

    private static Databases load(Path file) throws IOException {
        return load(file, NOW_MS);
    }

    private static Databases load(Path file, long nowMs) throws IOException {
        Databases loaded = empty();
        stateOf(loaded).recover(file, List.of(), nowMs);
        return loaded;
    }

    private Path write() throws IOException {
        return write(databases);
    }

    /** Returns null if a checkpoint can't be taken now. */
    private @Nullable Path write(Databases saved) throws IOException {
        GroupKeys keys = stateOf(saved).keys();
        Map<String, byte[]> metadata = new TreeMap<>();
        Path file = folder.resolve("slots");
        try (CheckpointFile taken = CheckpointFile.take(saved, keys.firstSlot(), keys.endSlot(), true, () -> {
            metadata.putAll(keys.metadata());
            return true;
        })) {
            if (taken == null) {
                return null;
            }
            taken.write(file, metadata);
        }
        return file;
    }

    private static void set(Slot in, String key, Object value) {
        byte[] name = Ascii.bytes(key);
        in.lock();
        try {
            Entry entry = in.find(name);
            if (entry == null) {
                entry = in.add(name, value);
            } else {
                in.setValue(entry, value);
            }
            in.setVersion(entry, in.position().nextVersion(NOW_MS));
            in.position().nextSequence();
        } finally {
            in.unlock();
        }
    }

    @Test
    void everyValueComesBackWithItsVersionAndExpiry() throws IOException {
        PrimaryAndReplica nodes = new PrimaryAndReplica();
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            for (int i = 0; i < 100; i++) {
                nodes.run(RandomCommand.draw(random, nodes.nowMs));
            }
            nodes.runAll("SET {t}short 1 PX 1; SET {t}long 1 PX 100000");
            List<Slot> saved = slots(nodes.primary);
            saved.get(0).reset(1000 + seed, saved.get(0).position().lastVersion());
            set(saved.get(1), OTHER + seed, Ascii.bytes("value"));
            Databases loaded = load(write(nodes.primary));
            assertEquals(PrimaryAndReplica.keys(nodes.primary), PrimaryAndReplica.keys(loaded));
            assertEquals(seed + 1, slots(loaded).get(1).size());
            for (int i = 0; i < saved.size(); i++) {
                assertEquals(
                        saved.get(i).position().sequence(),
                        slots(loaded).get(i).position().sequence());
                assertEquals(
                        saved.get(i).position().lastVersion(),
                        slots(loaded).get(i).position().lastVersion());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachDatabaseIsWrittenAsItWasAtTheStart(boolean isEmptied) throws Exception {
        for (int i = 0; i < 3000; i++) {
            set(slot, stored(i % 3, "{t}" + i / 3), (long) i);
        }
        Map<String, String> before = PrimaryAndReplica.keys(databases);
        KeyspaceSnapshot snapshot =
                KeyspaceSnapshot.ofRange(databases, slot.index(), slot.index() + 1, true, () -> true);
        slot.lock();
        set(slot, stored(2, "{t}0"), -1L);
        SelectiveRemoval.flush(slot, 1, 1, true);
        set(slot, stored(1, "{t}0"), -1L);
        set(slot, stored(4, "{t}0"), -1L);
        if (isEmptied) {
            slot.clear();
        }
        slot.unlock();

        Path file = folder.resolve("slots");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            snapshot.write(writer, false, 0);
            writer.finish();
        }

        Databases loaded = empty();
        CheckpointFile.read(file, loaded, NOW_MS);
        assertEquals(before, PrimaryAndReplica.keys(loaded));
    }

    private static String stored(int database, String name) {
        return Ascii.string(StoredKey.of(database, Ascii.bytes(name)));
    }

    @Test
    void aFastClockDropsNothingFromAFile() throws IOException {
        PrimaryAndReplica nodes = new PrimaryAndReplica();
        nodes.runAll("SET {t}k 1 EX 60; HSET {t}h f v; HEXPIRE {t}h 60 FIELDS 1 f");
        Databases loaded = load(write(nodes.primary), nodes.nowMs + 3_600_000);

        assertEquals(2, slots(loaded).get(0).size());
        assertEquals(PrimaryAndReplica.keys(nodes.primary), PrimaryAndReplica.keys(loaded));
    }

    @Test
    void notesComeBackToTheirSlots() throws IOException {
        byte[] content = {0, -1, 10, 32};
        slot.lock();
        slot.setMetadata("one", content);
        slot.setMetadata("empty", new byte[0]);
        slot.setMetadata("removed", content);
        slot.setMetadata("removed", null);
        slot.unlock();
        Databases loaded = load(write());
        Map<String, byte[]> notes = slots(loaded).get(0).metadata();
        assertEquals(Set.of("one", "empty"), notes.keySet());
        assertArrayEquals(content, notes.get("one"));
        assertArrayEquals(new byte[0], notes.get("empty"));
        assertEquals(Map.of(), slots(loaded).get(1).metadata());
    }

    @Test
    void emptySlotsKeepTheirNumbers() throws IOException {
        set(slot, "{t}a", 1L);
        slot.lock();
        slot.remove(Ascii.bytes("{t}a"), slot.position().nextVersion(NOW_MS));
        slot.unlock();
        Slot loaded = slots(load(write())).get(0);
        assertEquals(0, loaded.size());
        assertEquals(1, loaded.position().sequence());
        assertEquals(slot.position().lastVersion(), loaded.position().lastVersion());
    }

    @Test
    void halfOfAScriptIsNotSaved() throws IOException {
        IdleScript script = new IdleScript();
        slot.lock();
        slot.become(Slot.Role.PRIMARY, true);
        script.keep(slot);
        slot.unlock();
        assertNull(write());
        slot.lock();
        slot.release(script);
        slot.unlock();
        assertNotNull(write());
    }

    // ---- slots that change ----

    private static long count(Slot in, String key) {
        Entry entry = in.find(Ascii.bytes(key));
        return entry == null ? 0 : (Long) entry.value();
    }

    /** A thread counts in one slot and then in the other, which is so large that it is written in several parts. */
    @Test
    void aFileShowsOneMoment() throws Exception {
        Slot large = slots(databases).get(1);
        for (int i = 0; i < 1000; i++) {
            set(large, OTHER + i, new byte[50]);
        }
        long filled = large.position().sequence();
        AtomicBoolean isOver = new AtomicBoolean();
        CountDownLatch begun = new CountDownLatch(1);
        Thread writer = new Thread(() -> {
            for (long i = 1; !isOver.get(); i++) {
                set(slot, "{t}count", i);
                set(large, OTHER + "count", i);
                begun.countDown();
            }
        });
        writer.start();
        try {
            begun.await();
            for (int i = 0; i < 10; i++) {
                List<Slot> loaded = slots(load(write()));
                long first = count(loaded.get(0), "{t}count");
                long second = count(loaded.get(1), OTHER + "count");
                assertEquals(loaded.get(0).position().sequence(), first);
                assertEquals(loaded.get(1).position().sequence() - filled, second);
                assertTrue(first == second || first == second + 1, first + " and " + second);
            }
        } finally {
            isOver.set(true);
            writer.join();
        }
    }

    private Path write(KeyspaceSnapshot snapshot) throws IOException {
        Path file = folder.resolve("image");
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            snapshot.write(writer, false, 0);
            writer.finish();
        }
        return file;
    }

    private Map<String, Object> content(KeyspaceSnapshot snapshot) throws IOException, RdbFormatException {
        Path file = write(snapshot);
        Map<String, Object> content = new TreeMap<>();
        try (InputStream stream = Files.newInputStream(file)) {
            RdbFileReader.read(
                    stream,
                    Files.size(file),
                    BuiltIns.TYPES,
                    (key, value, atMs) -> content.put(Ascii.string(key), value));
        }
        return content;
    }

    private KeyspaceSnapshot take() {
        return KeyspaceSnapshot.take(databases, true, () -> {});
    }

    /** A client can ask for a snapshot during a checkpoint. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoFilesAtTheSameTimeShowTheirOwnMoments(boolean isOlderFirst) throws Exception {
        set(slot, "{t}a", 1L);
        set(slot, "{t}b", 1L);
        set(slot, "{t}c", 1L);
        KeyspaceSnapshot older = take();
        set(slot, "{t}a", 2L);
        KeyspaceSnapshot newer = take();
        set(slot, "{t}b", 3L);
        Map<String, Object> first = content(isOlderFirst ? older : newer);
        set(slot, "{t}c", 4L);
        set(slot, "{t}d", 4L);
        slot.lock();
        slot.clear();
        slot.unlock();
        Map<String, Object> second = content(isOlderFirst ? newer : older);
        assertEquals(Map.of("{t}a", 1L, "{t}b", 1L, "{t}c", 1L), isOlderFirst ? first : second);
        assertEquals(Map.of("{t}a", 2L, "{t}b", 1L, "{t}c", 1L), isOlderFirst ? second : first);
    }

    /** A copy takes memory until it is written, so it must not wait for its slot. */
    @Test
    void copiesOfChangedKeysAreWrittenBeforeLaterSlots() throws Exception {
        List<Slot> inOrder = slots(databases).stream()
                .sorted(Comparator.comparingInt(Slot::index))
                .toList();
        String first = inOrder.get(0) == slot ? "{t}" : OTHER;
        String last = inOrder.get(0) == slot ? OTHER : "{t}";
        set(inOrder.get(0), first, 1L);
        for (int i = 0; i < 100; i++) {
            set(inOrder.get(1), last + i, 1L);
        }
        KeyspaceSnapshot snapshot = take();
        set(inOrder.get(1), last + 50, 2L);
        List<String> keys = new ArrayList<>();
        Path file = write(snapshot);
        try (InputStream stream = Files.newInputStream(file)) {
            RdbFileReader.read(stream, Files.size(file), BuiltIns.TYPES, (key, value, atMs) -> {
                assertEquals(1L, value);
                keys.add(Ascii.string(key));
            });
        }
        assertEquals(101, keys.size());
        assertEquals(List.of(first, last + 50), keys.subList(0, 2));
    }

    // ---- damage ----

    @Test
    void aDamagedFileIsRefused() throws IOException {
        for (int i = 0; i < 20; i++) {
            set(slot, "{t}" + i, Ascii.bytes("value " + i));
        }
        byte[] bytes = Files.readAllBytes(write());
        Path damaged = folder.resolve("damaged");
        for (int at = 0; at < bytes.length; at += 41) {
            Files.write(damaged, Arrays.copyOf(bytes, at));
            assertRefused(damaged);
            byte[] changed = bytes.clone();
            changed[at] ^= 1;
            Files.write(damaged, changed);
            assertRefused(damaged);
        }
    }

    private static void assertRefused(Path file) {
        String message = assertThrows(IOException.class, () -> load(file)).getMessage();
        assertTrue(message.startsWith(file + " "), message);
    }

    @Test
    void aFileOfOtherSlotsIsRefused() throws IOException {
        Path file = write(take());
        String message = assertThrows(IOException.class, () -> load(file)).getMessage();
        assertEquals("the checkpoint has 0 slots instead of 256", message);
    }
}
