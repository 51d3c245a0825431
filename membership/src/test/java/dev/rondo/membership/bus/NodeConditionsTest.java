package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeConditionsTest {
    private static final Identity FIRST = new Identity(new NodeId("1".repeat(40)), 1);
    private static final Identity SELF = new Identity(new NodeId("2".repeat(40)), 1);
    private static final Identity LAST = new Identity(new NodeId("3".repeat(40)), 1);

    private final NodeConditions conditions = new NodeConditions(SELF);

    NodeConditionsTest() {
        conditions.viewChanged(List.of(FIRST, SELF, LAST));
    }

    private boolean says(Identity node, long number, NodeCondition condition) {
        return conditions.heard(node, new ControlCodec.Condition(number, condition));
    }

    @Test
    void aStalledNodeKeepsItsPlaceButNobodyCountsOnIt() {
        assertFalse(says(FIRST, 1, NodeCondition.STALLED));
        assertEquals(Set.of(LAST.id()), conditions.others(NodeCondition.WORKING));
    }

    @Test
    void aStuckNodeCoordinatesOnlyIfAllAreStuck() {
        assertTrue(says(FIRST, 1, NodeCondition.STUCK));
        assertEquals(List.of(SELF, LAST, FIRST), conditions.members());

        says(LAST, 1, NodeCondition.STUCK);
        says(SELF, 1, NodeCondition.STUCK);
        assertEquals(List.of(FIRST, SELF, LAST), conditions.members());
    }

    @Test
    void aWithdrawnNodeIsOnlyInItsOwnViewAndComesLastThere() {
        says(FIRST, 1, NodeCondition.WITHDRAWN);
        says(SELF, 1, NodeCondition.WITHDRAWN);
        says(LAST, 1, NodeCondition.STUCK);
        assertEquals(List.of(LAST, SELF), conditions.members());
    }

    @Test
    void aLateNoticeDoesNotUndoAReturn() {
        says(FIRST, 2, NodeCondition.WORKING);
        assertFalse(says(FIRST, 1, NodeCondition.WITHDRAWN));
    }

    @Test
    void noSlotWaitsForAWithdrawnNodeThatHasDied() {
        says(FIRST, 1, NodeCondition.WITHDRAWN);
        conditions.viewChanged(List.of(SELF, LAST));
        assertEquals(Set.of(), conditions.others(NodeCondition.WITHDRAWN));
    }
}
