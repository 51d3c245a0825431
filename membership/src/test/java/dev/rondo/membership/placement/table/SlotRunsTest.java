package dev.rondo.membership.placement.table;

import static dev.rondo.membership.placement.table.SlotTable.SLOTS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.TablePlanner;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.report.RestoredReplicas;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SlotRunsTest {
    private static final int PIECES = 8;
    private static final int EPOCH = 10;

    private final List<Member> members =
            IntStream.rangeClosed(1, 4).mapToObj(Samples::member).toList();

    @Test
    void runsEndWhereASetBeginsOrEnds() {
        BitSet set = new BitSet();
        set.set(5, 9);
        set.set(SLOTS - 1);
        SlotRuns runs = new SlotRuns();
        runs.split(set);

        List<Integer> ends =
                IntStream.of(0, 4, 5, 9, SLOTS - 1).mapToObj(runs::end).toList();
        assertEquals(List.of(5, 5, 9, SLOTS - 1, SLOTS), ends);
    }

    @Test
    @Tag("slow")
    void aPlanForRunsIsThePlanForSingleSlots() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            SlotTable table = table(random);
            List<SlotReport> reports = members.subList(seed % 2, members.size()).stream()
                    .map(member ->
                            new SlotReport(member, EPOCH - random.nextInt(2), SlotTable.NONE, slotInventory(random)))
                    .toList();
            TablePlanner.Config config = new TablePlanner.Config(
                    1 + seed % 3 / 2,
                    seed % 4 == 0 ? LostSlotPolicy.RESET : LostSlotPolicy.WAIT,
                    random.nextInt(SLOTS),
                    seed % 5 != 0,
                    random.nextBoolean());
            SlotRuns single = new SlotRuns();
            IntStream.range(0, SLOTS).forEach(single::split);

            assertEquals(
                    TablePlanner.plan(EPOCH + 1, table, reports, config, single),
                    TablePlanner.plan(EPOCH + 1, table, reports, config),
                    "seed " + seed);
        }
    }

    /** The bounds of ranges that cover all slots. Each call has other bounds. */
    private static int[] bounds(Random random) {
        return IntStream.concat(IntStream.of(0, SLOTS), random.ints(PIECES - 1, 1, SLOTS))
                .sorted()
                .toArray();
    }

    private static BitSet someSlots(Random random) {
        BitSet slots = new BitSet();
        int[] bounds = bounds(random);
        for (int i = 0; i < PIECES; i++) {
            slots.set(bounds[i], bounds[i + 1], random.nextInt(3) == 0);
        }
        return slots;
    }

    private List<NodeId> someMembers(Random random) {
        List<NodeId> ids = new ArrayList<>(members.stream().map(Member::id).toList());
        Collections.shuffle(ids, random);
        return List.copyOf(ids.subList(0, 1 + random.nextInt(3)));
    }

    private SlotTable table(Random random) {
        SlotTable.Builder table = SlotTable.builder(EPOCH, members);
        int[] bounds = bounds(random);
        for (int i = 0; i < PIECES; i++) {
            List<NodeId> owners = someMembers(random);
            if (random.nextInt(PIECES) == 0) {
                List<Identity> primaries = members.stream()
                        .filter(member -> member.id().equals(owners.get(0)))
                        .map(Identity::of)
                        .toList();
                LastOwners last = new LastOwners(owners, primaries);
                IntStream.range(bounds[i], bounds[i + 1]).forEach(slot -> table.lost(slot, last));
                continue;
            }
            int middle = (bounds[i] + bounds[i + 1]) / 2;
            table.owners(bounds[i], middle, owners, owners);
            table.owners(middle, bounds[i + 1], owners, someMembers(random));
        }
        someSlots(random).stream().forEach(table::born);
        return table.build();
    }

    private SlotInventory slotInventory(Random random) {
        int[] numbers = random.ints(SLOTS, 0, 3).toArray();
        BitSet fromOther = someSlots(random);
        BitSet ofLaterTerm = someSlots(random);
        Identity usual = Identity.of(members.get(random.nextInt(members.size())));
        Identity other = Identity.of(members.get(random.nextInt(members.size())));
        Map<Identity, BitSet> followers = new HashMap<>();
        for (Member member : members) {
            BitSet followed = someSlots(random);
            followed.flip(0, SLOTS);
            followers.put(Identity.of(member), followed);
        }
        return SlotInventory.of(
                        someSlots(random),
                        someSlots(random),
                        someSlots(random),
                        someSlots(random),
                        slot -> numbers[slot],
                        SlotMap.of(slot -> fromOther.get(slot) ? other : usual))
                .withTerms(SlotMap.of(slot -> ofLaterTerm.get(slot) ? 2L : 1L))
                .withStale(someSlots(random))
                .withFollowers(followers)
                .withRestored(RestoredReplicas.of(someSlots(random), slot -> numbers[slot], slot -> slot % 2));
    }
}
