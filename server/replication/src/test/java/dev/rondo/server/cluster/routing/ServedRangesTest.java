package dev.rondo.server.cluster.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.table.SimulatedMembers;
import java.util.BitSet;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServedRangesTest {
    private final Member one = SimulatedMembers.member(1);
    private final Member two = SimulatedMembers.member(2);
    private final Member three = SimulatedMembers.member(3);
    /** The first node serves the lower half of the slots, and the second node the upper half. */
    private final SlotTable table = halves();

    private SlotTable halves() {
        SlotTable.Builder builder = SlotTable.builder(1, List.of(one, two, three));
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            builder.owners(slot, slot < 8192 ? List.of(one.id(), two.id()) : List.of(two.id(), one.id()));
        }
        return builder.build();
    }

    private static BitSet everySlot() {
        BitSet slots = new BitSet();
        slots.set(0, SlotTable.SLOTS);
        return slots;
    }

    @Test
    void withoutHandoversTheTableIsTold() {
        assertEquals(table.ranges(), ServedRanges.of(table, everySlot(), slot -> null, member -> true));
    }

    @Test
    void theNewPrimaryGoesBeforeTheFormerOwners() {
        List<SlotTable.Range> ranges =
                ServedRanges.of(table, everySlot(), slot -> slot >= 100 && slot <= 200 ? three : null, member -> true);
        assertEquals(
                List.of(
                        new SlotTable.Range(0, 99, List.of(one, two)),
                        new SlotTable.Range(100, 200, List.of(three, one, two)),
                        new SlotTable.Range(201, 8191, List.of(one, two)),
                        new SlotTable.Range(8192, 16383, List.of(two, one))),
                ranges);
    }

    @Test
    void aFormerReplicaIsNamedOnceAndJoinsTheRunBesideIt() {
        List<SlotTable.Range> ranges =
                ServedRanges.of(table, everySlot(), slot -> slot >= 8000 && slot < 8192 ? two : null, member -> true);
        assertEquals(
                List.of(
                        new SlotTable.Range(0, 7999, List.of(one, two)),
                        new SlotTable.Range(8000, 16383, List.of(two, one))),
                ranges);
    }

    @Test
    void whereThePrimaryIsGoneItsSuccessorIsTold() {
        assertEquals(
                List.of(new SlotTable.Range(0, 16383, List.of(two, one))),
                ServedRanges.of(table, everySlot(), slot -> null, member -> !member.equals(one)));
        assertEquals(
                table.ranges(),
                ServedRanges.of(
                        table,
                        everySlot(),
                        slot -> slot >= 100 && slot <= 200 ? three : null,
                        member -> !member.equals(three)),
                "who has handed over to it has the copy");
    }

    @Test
    void whereNobodyIsLeftThePrimaryStays() {
        assertEquals(table.ranges(), ServedRanges.of(table, everySlot(), slot -> null, member -> member.equals(three)));
    }

    @Property(tries = 100)
    void everySlotIsToldOnceWithWhoServesIt(
            @ForAll @Size(max = 50) List<@IntRange(min = 0, max = 16383) Integer> handedOver) {
        @Nullable Member[] servers = new Member[SlotTable.SLOTS];
        handedOver.forEach(slot -> servers[slot] = three);
        BitSet mayHaveMoved = new BitSet();
        handedOver.forEach(slot -> mayHaveMoved.set(slot - slot % 3, slot + 1)); // also some that stay
        int next = 0;
        for (SlotTable.Range range : ServedRanges.of(table, mayHaveMoved, slot -> servers[slot], member -> true)) {
            assertEquals(next, range.first());
            for (int slot = range.first(); slot <= range.last(); slot++) {
                Member expected = servers[slot] == null ? table.primary(slot) : servers[slot];
                assertEquals(expected, range.owners().get(0));
            }
            next = range.last() + 1;
        }
        assertEquals(SlotTable.SLOTS, next);
    }
}
