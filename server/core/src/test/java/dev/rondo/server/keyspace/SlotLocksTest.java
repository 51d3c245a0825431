package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class SlotLocksTest {
    private static final Databases DATABASES =
            new Databases(NodeRuntime.system(), 2, Slot.Role.PRIMARY, DataTypes.STRINGS_ONLY);

    @Property
    void everySlotIsLockedOnceInTheOrderOfDatabaseAndIndex(
            @ForAll @Size(max = 40) List<@IntRange(max = 59) Integer> drawn) {
        SlotLocks locks = new SlotLocks();
        List<Slot> wanted = drawn.stream().map(SlotLocksTest::slot).toList();
        wanted.forEach(locks::add);
        locks.lock();
        List<Slot> ordered = wanted.stream()
                .distinct()
                .sorted(Comparator.comparingInt(Slot::database).thenComparingInt(Slot::index))
                .toList();
        assertEquals(ordered, locks.all());
        ordered.forEach(slot -> assertTrue(slot.isLockedByMe()));
        locks.unlock();
        ordered.forEach(slot -> assertFalse(slot.isLockedByMe()));
    }

    /** A script must not serve clients from a slot that it has lost to another one. */
    @Test
    void slotsOfOtherScriptsAreNotOccupiedByThisOne() {
        SlotReservation script = script();
        SlotReservation other = script();
        SlotLocks locks = new SlotLocks();
        locks.add(slot(100));
        locks.add(slot(102));
        locks.lock();
        locks.all().forEach(slot -> slot.occupy(script));
        assertEquals(List.of(slot(100), slot(102)), locks.occupiedBy(script));

        slot(100).release(script);
        slot(100).occupy(other);
        assertEquals(List.of(slot(102)), locks.occupiedBy(script));

        slot(100).release(other);
        slot(102).release(script);
        locks.unlock();
    }

    private static SlotReservation script() {
        return (SlotReservation) Proxy.newProxyInstance(
                SlotReservation.class.getClassLoader(),
                new Class<?>[] {SlotReservation.class},
                (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
    }

    private static Slot slot(int number) {
        return DATABASES.get(number % 2).slot(number / 2);
    }
}
