package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.NodeCondition;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.table.PlannerAuthority;
import dev.rondo.server.metrics.Watchdog.Verdict;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StuckNodePolicyTest {
    private static final NodeId SELF = new NodeId("1".repeat(40));
    private static final NodeId OTHER = new NodeId("2".repeat(40));

    private static SlotTable table(NodeId... owners) {
        List<Member> members = List.of(new Member(SELF, 1, "a", 1, 2, "", 1), new Member(OTHER, 1, "b", 1, 2, "", 1));
        return SlotTable.builder(1, members).owners(0, List.of(owners)).build();
    }

    @Test
    void onlyAWorkingNodeWithACopyCanTakeOver() {
        assertTrue(PlannerAuthority.isReplaceable(SELF, table(SELF, OTHER), Set.of(OTHER)));
        assertFalse(PlannerAuthority.isReplaceable(SELF, table(SELF, OTHER), Set.of()));
        assertFalse(PlannerAuthority.isReplaceable(SELF, table(SELF), Set.of(OTHER)));
    }

    @Test
    void aWithdrawnNodeReturnsOnlyWhenAllItsThreadsWork() {
        StuckNodePolicy withdrawal = new StuckNodePolicy();
        assertEquals(NodeCondition.STALLED, withdrawal.next(Verdict.STALLED, true));
        assertEquals(NodeCondition.STUCK, withdrawal.next(Verdict.STUCK, false));
        assertEquals(NodeCondition.WITHDRAWN, withdrawal.next(Verdict.STUCK, true));
        assertEquals(NodeCondition.WITHDRAWN, withdrawal.next(Verdict.STUCK, false));
        assertEquals(NodeCondition.WITHDRAWN, withdrawal.next(Verdict.STALLED, false));
        assertEquals(NodeCondition.WORKING, withdrawal.next(Verdict.WORKING, false));
        assertEquals(1, withdrawal.count());
    }
}
