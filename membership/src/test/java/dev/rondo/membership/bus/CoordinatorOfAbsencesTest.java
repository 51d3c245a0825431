package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.Identity;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoordinatorOfAbsencesTest extends CoordinatorFixture {
    private final AtomicLong wallClockMs = new AtomicLong(1_000_000);

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void theNextCoordinatorEndsAnAbsenceOnTime(String mode) {
        SlotTable whole =
                halves().with(ClusterSettings.NONE.changed(Map.of("away-timeout", "60", "commit-mode", mode), 5));
        SlotTable withoutB = published(leading(whole).step(0));
        assertEquals(MemberState.AWAY, withoutB.state(b.id()));

        wallClockMs.addAndGet(45_000);
        Coordinator next = leading(withoutB);
        Coordinator.Step waiting = next.step(0);
        assertNull(waiting.publish());
        assertEquals(15_000 * MS, waiting.waitNs());

        wallClockMs.addAndGet(15_000);
        assertEquals(MemberState.GONE, published(next.step(15_000 * MS)).state(b.id()));
    }

    private Coordinator leading(SlotTable table) {
        Coordinator coordinator = new Coordinator(alone(), table, new SplittableRandom(1), wallClockMs::get);
        coordinator.lead(2, List.of(Identity.of(a)), 0);
        answer(coordinator, a, table, 0);
        return coordinator;
    }
}
