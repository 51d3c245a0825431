package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Three members and their reports, for the tests of the coordinator. */
abstract class CoordinatorFixture {

    static final long MS = 1_000_000;

    final Member a = Samples.member(1);
    final Member b = Samples.member(2);
    final Member c = Samples.member(3);
    final List<Identity> both = List.of(Identity.of(a), Identity.of(b));
    long number;

    static Coordinator coordinator(BusConfig config, SlotTable known) {
        return new Coordinator(config, known, new SplittableRandom(1), () -> 0);
    }

    static BusConfig alone() {
        return BusConfig.of("127.0.0.1", 17001, List.of());
    }

    void answer(Coordinator coordinator, Member member, SlotTable table, long nowNs) {
        BitSet primary = table.primarySlots(member.id());
        SlotReport report =
                new SlotReport(member, table.epoch(), table, SlotInventory.of(primary, new BitSet(), slot -> 1));
        coordinator.report(Identity.of(member), report, coordinator.round(), ++number, nowNs);
    }

    /** a and b each serve half of the slots, without replicas. */
    SlotTable halves() {
        Placement placement = new Placement(
                List.of(new Placement.Share(a, 0), new Placement.Share(b, 0)),
                SlotMap.of(slot -> List.of(slot < 8192 ? a.id() : b.id())));
        SlotTable.Builder builder = SlotTable.builder(500, List.of(a, b)).placement(placement);
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            builder.owners(slot, placement.owners(slot));
        }
        return builder.build().with(ClusterSettings.NONE.withVersion(ClusterVersion.CURRENT));
    }

    static SlotTable published(Coordinator.Step step) {
        @Nullable SlotTable table = step.publish();
        assertNotNull(table);
        return table;
    }
}
