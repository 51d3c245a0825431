package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.slab.Slabs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Freed records are poisoned in tests. So a record that is freed too early shows as a wrong key or value. */
class RecordsTest {
    private static final byte[] KEY = Ascii.bytes("key");

    private final NodeMemory memory = new NodeMemory(NodeRuntime.system());
    private final Slot slot = newSlot();

    private record State(Key value, long expireAtMs, long version, int lruField) {
        static State of(Entry entry) {
            return new State(
                    new Key(StringValue.bytes(entry.value())), entry.expireAtMs(), entry.version(), entry.lruField());
        }
    }

    /** Pins the entries of a slot when it is emptied. */
    private final class Snapshot implements CopyOnWriteView {
        ClearedEntries.Pin pin;

        @Override
        public void clearing(ClearedEntries all, long bytes) {
            pin = all.pin();
            slot.detach(this);
        }

        @Override
        public void movedTo(Slot home) {}

        @Override
        public void changing(Entry entry) {}

        @Override
        public boolean has(Entry entry) {
            return true;
        }
    }

    private Slot newSlot() {
        return Locked.lock(new Slot(0, 7, new TrackingTable(NodeRuntime.system()), memory, new SlotIndexes()));
    }

    private static byte[] bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(random.nextInt(30) == 0 ? 2 * Slabs.MAX_LENGTH : 40)];
        Arrays.fill(bytes, (byte) random.nextInt());
        return bytes;
    }

    /** The memory in use, in records with a key of three bytes and a number. */
    private double smallRecords() {
        return (double) memory.allocator().slabs().liveBytes()
                / Slabs.footprint(RecordLayout.length(KEY.length, Long.BYTES));
    }

    private double recordsAfterFreeing() {
        slot.reclaim();
        memory.allocator().lazyFree().run(Long.MAX_VALUE);
        return smallRecords();
    }

    @Property(tries = 20)
    void twoSlotsBehaveLikeMapsAndLeakNothing(@ForAll long seed) {
        Random random = new Random(seed);
        List<Slot> slots = List.of(slot, newSlot());
        List<Map<Key, State>> models = Arrays.asList(new HashMap<>(), new HashMap<>());
        int keys = random.nextBoolean() ? 20 : 3000;
        for (int step = 0; step < 4000; step++) {
            int which = random.nextInt(2);
            int number = random.nextInt(keys);
            change(slots.get(which), models.get(which), Ascii.bytes("k".repeat(number % 17 * 70) + number), random);
            if (random.nextInt(500) == 0) {
                slot.swap(slots.get(1));
                models = List.of(models.get(1), models.get(0));
            } else if (random.nextInt(2000) == 0) {
                slots.get(which).clear();
                models.get(which).clear();
            }
        }
        for (int which = 0; which < 2; which++) {
            Slot each = slots.get(which);
            Map<Key, State> found = new HashMap<>();
            each.forEach(entry -> assertNull(found.put(new Key(entry.key()), State.of(entry))));
            assertEquals(models.get(which), found);
            assertEquals(Arrays.stream(each.snapshot()).mapToLong(Footprint::of).sum(), each.bytes());
            each.clear();
        }
        assertEquals(0, recordsAfterFreeing());
        assertEquals(0, memory.allocator().lazyFree().pendingKeys());
    }

    private static void change(Slot slot, Map<Key, State> model, byte[] key, Random random) {
        Entry entry = slot.find(key);
        State old = model.get(new Key(key));
        assertEquals(old, entry == null ? null : State.of(entry));
        byte[] value = bytes(random);
        if (entry == null) {
            State state = new State(new Key(value), random.nextInt(9) - 1, random.nextLong(), random.nextInt());
            entry = slot.add(key, value);
            slot.setExpiry(entry, state.expireAtMs);
            slot.setVersion(entry, state.version);
            entry.lruField(state.lruField);
            model.put(new Key(key), state);
            return;
        }
        switch (random.nextInt(5)) {
            case 0 -> {
                slot.remove(entry, 0);
                model.remove(new Key(key));
            }
            case 1 -> {
                assertTrue(slot.records().relocate(entry.hash(), entry.handle()));
                slot.reclaim();
            }
            default -> {
                slot.setValue(entry, value);
                model.put(new Key(key), new State(new Key(value), old.expireAtMs, old.version, old.lruField));
            }
        }
    }

    @Test
    void aStaleEntryThrowsEvenIfAnotherKeyHasItsRecord() {
        Entry stale = slot.add(KEY, 1L);
        long handle = stale.handle();
        slot.remove(KEY, 0);
        slot.unlock();
        slot.lock();
        assertEquals(handle, slot.add(Ascii.bytes("new"), 2L).handle());

        List<Consumer<Entry>> uses = List.of(
                Entry::key,
                Entry::name,
                Entry::value,
                Entry::array,
                Entry::type,
                Entry::hash,
                Entry::version,
                Entry::expireAtMs,
                Entry::valueEnd,
                entry -> entry.lruField(1),
                entry -> slot.setValue(entry, 3L),
                entry -> slot.setExpiry(entry, 3),
                entry -> slot.remove(entry, 0));
        uses.forEach(use -> assertThrows(IllegalStateException.class, () -> use.accept(stale)));
    }

    @Test
    void anEntryEndsWhenItsSlotIsEmptied() {
        Entry entry = slot.add(KEY, 1L);
        slot.clear();
        assertThrows(IllegalStateException.class, entry::value);
    }

    @Test
    void entriesOfOneKeyAgreeAfterMovesAndAfterTheRemoval() {
        Entry first = slot.add(KEY, 1L);
        Entry second = slot.find(KEY);
        slot.setValue(second, new byte[100]);
        slot.setValue(second, new byte[1000]);
        slot.remove(KEY, 0);
        Entry successor = slot.add(KEY, Ascii.bytes("x".repeat(1000)));

        assertArrayEquals(new byte[1000], (byte[]) first.value());
        assertTrue(first.isSameAs(second));
        assertFalse(first.isSameAs(successor));
        slot.setValue(successor, 1L);
        assertEquals(1, recordsAfterFreeing());
    }

    @Test
    void aValueOfTheSameSizeClassIsWrittenInPlace() {
        Entry entry = slot.add(KEY, new byte[1000]);
        long handle = entry.handle();
        slot.setValue(entry, new byte[999]);
        assertEquals(handle, entry.handle());
    }

    @Test
    void newKeysFreeTheRecordsOfFlushedOnes() {
        for (int round = 0; round < 5; round++) {
            slot.flush(0, true);
            for (int i = 0; i < 1000; i++) {
                slot.add(Ascii.bytes("%03d".formatted(i)), 1L);
            }
            assertEquals(1000, smallRecords());
        }
    }

    private Snapshot flushUnderSnapshot() {
        Snapshot snapshot = new Snapshot();
        slot.add(KEY, 1L);
        slot.attach(snapshot);
        slot.flush(0, true);
        return snapshot;
    }

    @Test
    void flushedEntriesStayUntilTheirPinIsClosed() {
        ClearedEntries.Pin pin = flushUnderSnapshot().pin;
        assertEquals(1, recordsAfterFreeing());
        List<Entry> kept = new ArrayList<>();
        long cursor = 0;
        do {
            cursor = pin.scan(cursor, kept::add);
        } while (cursor != 0);
        assertEquals(List.of(1L), kept.stream().map(Entry::value).toList());

        pin.close();
        pin.close();

        assertEquals(0, recordsAfterFreeing());
        assertThrows(IllegalStateException.class, kept.get(0)::value);
        assertThrows(IllegalStateException.class, () -> pin.scan(0, kept::add));
    }

    @Test
    @Timeout(60)
    void aForgottenPinEndsAfterACollection() {
        flushUnderSnapshot();
        while (recordsAfterFreeing() > 0 && !Thread.currentThread().isInterrupted()) {
            System.gc();
        }
    }

    @Test
    void compactionFindsARecordAfterASwapAndLeavesOthersAlone() {
        List<Keyspace> keyspaces = List.of(
                new Keyspace(0, DataTypes.STRINGS_ONLY, new TrackingTable(NodeRuntime.system()), memory),
                new Keyspace(1, DataTypes.STRINGS_ONLY, new TrackingTable(NodeRuntime.system()), memory));
        RecordMover mover = new RecordMover(memory.allocator().slabs(), () -> keyspaces);
        Slot one = Locked.lock(keyspaces.get(0).slotOf(KEY));
        Slot other = Locked.lock(keyspaces.get(1).slotOf(KEY));
        long handle = one.add(KEY, 1L).handle();
        one.swap(other);
        assertFalse(mover.tryMove(handle), "in use");
        one.unlock();
        other.unlock();

        assertTrue(mover.tryMove(handle));
        assertFalse(mover.tryMove(handle), "stale");
        assertEquals(1L, other.find(KEY).value());
    }
}
