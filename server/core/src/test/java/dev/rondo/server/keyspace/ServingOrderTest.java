package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.resp.Ascii;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ServingOrderTest {
    private static final int KEYS = 3;
    private static final KeyWaiter WAITER = new KeyWaiter() {
        @Override
        public boolean waitsForDeletion() {
            return false;
        }

        @Override
        public void keysTouched(Slot slot) {}

        @Override
        public void slotChanged(Slot slot) {}
    };

    @Property(tries = 200)
    void theKeyThatChangedFirstIsNextEvenIfServingChangesKeys(@ForAll long seed) {
        Random random = new Random(seed);
        List<Slot> all = slots(12);
        List<Slot> borrowed = new ArrayList<>();
        ServingOrder order = new ServingOrder(NodeRuntime.system(), all.subList(0, 8), borrowed);
        for (int i = 0; i < 20; i++) {
            all.get(random.nextInt(8)).listeners().touchQueue(Ascii.decimal(random.nextInt(KEYS)));
        }
        for (Slot slot = order.next(); slot != null; slot = order.next()) {
            assertSame(earliest(all), slot);
            slot.listeners().pollTouchedQueue();
            if (borrowed.size() < 4 && random.nextInt(4) == 0) {
                borrowed.add(all.get(8 + borrowed.size()));
            }
            if (random.nextInt(3) > 0) {
                all.get(random.nextInt(8 + borrowed.size()))
                        .listeners()
                        .touchQueue(Ascii.decimal(random.nextInt(KEYS)));
            }
        }
        assertTrue(all.stream().noneMatch(each -> each.listeners().hasTouchedQueues()));
    }

    @Test
    void theSlotsAreNotSearchedForEachKey() {
        List<Slot> all = slots(1000);
        all.forEach(slot -> slot.listeners().touchQueue(Ascii.decimal(0)));
        int[] visits = {0};
        List<Slot> counted = new AbstractList<>() {
            @Override
            public Slot get(int index) {
                visits[0]++;
                return all.get(index);
            }

            @Override
            public int size() {
                return all.size();
            }
        };
        ServingOrder order = new ServingOrder(NodeRuntime.system(), counted, List.of());
        List<Slot> served = new ArrayList<>();
        for (Slot slot = order.next(); slot != null; slot = order.next()) {
            slot.listeners().pollTouchedQueue();
            served.add(slot);
        }
        assertEquals(all, served);
        assertTrue(visits[0] <= 50 * all.size(), visits[0] + " visits"); // a coarse clock causes a few more searches
    }

    private static Slot earliest(List<Slot> slots) {
        return slots.stream()
                .filter(each -> each.listeners().hasTouchedQueues())
                .reduce((one, other) ->
                        other.listeners().firstTouchedAtNs() - one.listeners().firstTouchedAtNs() < 0 ? other : one)
                .orElseThrow();
    }

    /** Locked slots, each with a client that waits for some keys. */
    private static List<Slot> slots(int count) {
        Keyspace keyspace = Keyspace.ofSlots(
                NodeRuntime.system(),
                DataTypes.STRINGS_ONLY,
                IntStream.range(0, count).toArray());
        List<Slot> slots = Locked.lock(keyspace).slots();
        for (Slot slot : slots) {
            for (int key = 0; key < KEYS; key++) {
                slot.listeners().join(Ascii.decimal(key), WAITER);
            }
        }
        return slots;
    }
}
