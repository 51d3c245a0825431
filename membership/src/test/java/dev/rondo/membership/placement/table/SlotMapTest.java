package dev.rondo.membership.placement.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.report.SlotInventory;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Everything that is kept in runs must answer like an array with an element for each slot. */
class SlotMapTest {
    private static final int SLOTS = SlotTable.SLOTS;
    private static final int[] LONGEST_RUNS = {1, 3, 64, 200, 5000, 10 * SLOTS};

    private final Random random = new Random(1);

    /** Runs of the numbers 0 to 2. */
    private int[] numbers(int longestRun) {
        int[] numbers = new int[SLOTS];
        for (int first = 0; first < SLOTS; ) {
            int end = Math.min(SLOTS, first + 1 + random.nextInt(longestRun));
            Arrays.fill(numbers, first, end, random.nextInt(3));
            first = end;
        }
        return numbers;
    }

    @Test
    void aMapHasEachValueAndEndsARunWhereTheValueChanges() {
        for (int longest : LONGEST_RUNS) {
            int[] numbers = numbers(longest);
            SlotMap<Integer> map = SlotMap.of(slot -> numbers[slot]);
            for (int slot = SLOTS - 1, end = SLOTS; slot >= 0; slot--) {
                end = numbers[slot] == numbers[end - 1] ? end : slot + 1;
                assertEquals(numbers[slot], map.get(slot));
                assertEquals(end, map.end(slot));
            }
        }
    }

    @Test
    void slotsMustAscend() {
        SlotMap.Builder<String> builder = new SlotMap.Builder<>("unused");
        builder.from(0, "first");
        assertThrows(IllegalArgumentException.class, () -> builder.from(0, "again"));
        assertThrows(IllegalArgumentException.class, () -> builder.from(SLOTS, "beyond"));
        assertEquals(SlotMap.all("first"), builder.build());
    }

    @Test
    void aTableEndsARunWhereOwnersOrTargetChange() throws IOException {
        List<Member> members = Samples.members(3);
        List<List<NodeId>> lists =
                members.stream().map(member -> List.of(member.id())).toList();
        for (int longest : LONGEST_RUNS) {
            int[] owners = numbers(longest);
            int[] target = numbers(longest);
            SlotTable.Builder builder = SlotTable.builder(1, members);
            for (int slot = SLOTS - 1; slot >= 0; slot--) {
                builder.owners(slot, lists.get(owners[slot]), lists.get(target[slot]));
            }
            SlotTable table = SlotTable.fromProto(builder.build().toProto());

            assertEquals(!Arrays.equals(owners, target), table.hasMoves());
            for (int slot = SLOTS - 1, end = SLOTS; slot >= 0; slot--) {
                end = owners[slot] == owners[end - 1] && target[slot] == target[end - 1] ? end : slot + 1;
                assertEquals(end, table.runEnd(slot));
                assertEquals(List.of(members.get(owners[slot])), table.owners(slot));
                assertEquals(List.of(members.get(target[slot])), table.target(slot));
            }
        }
    }

    @Test
    void aReportKeepsThePositionOfEachSlotWhereverItsGapsAre() throws IOException {
        Identity[] lives = {null, Identity.of(Samples.member(1)), Identity.of(Samples.member(2))};
        for (int round = 0; round < LONGEST_RUNS.length * LONGEST_RUNS.length; round++) {
            int[] roles = numbers(LONGEST_RUNS[round / LONGEST_RUNS.length]);
            int[] origins = numbers(LONGEST_RUNS[round % LONGEST_RUNS.length]);
            int[] terms = numbers(LONGEST_RUNS[round % LONGEST_RUNS.length]);
            BitSet served = slotsWith(roles, 1);
            BitSet copies = slotsWith(roles, 2);
            SlotInventory sent = SlotInventory.of(
                            served,
                            copies,
                            new BitSet(),
                            new BitSet(),
                            slot -> 7L * slot,
                            SlotMap.of(slot -> lives[origins[slot]]))
                    .withTerms(SlotMap.of(slot -> (long) terms[slot]));
            SlotInventory read = SlotInventory.fromProto(sent.toProto());

            for (int slot = 0; slot < SLOTS; slot++) {
                assertEquals(roles[slot] == 0 ? -1 : 7L * slot, read.seq(slot));
                assertEquals(roles[slot] == 0 ? 0 : terms[slot], read.term(slot));
                assertEquals(copies.get(slot) ? lives[origins[slot]] : null, read.origin(slot));
            }
        }
    }

    private static BitSet slotsWith(int[] numbers, int wanted) {
        BitSet slots = new BitSet();
        for (int slot = 0; slot < SLOTS; slot++) {
            slots.set(slot, numbers[slot] == wanted);
        }
        return slots;
    }
}
