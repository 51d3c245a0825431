package dev.rondo.server.cluster.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.table.SimulatedMembers;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamClusterTest {
    private final Member one = SimulatedMembers.member(1);
    private final Member two = SimulatedMembers.member(2);

    private SlotTable movingToOne(Member second, Member owner) {
        return SlotTable.builder(1, List.of(one, second))
                .owners(77, List.of(owner.id()), List.of(one.id()))
                .build();
    }

    @Test
    void aMoveForBalanceIsNoObstacle() {
        assertFalse(StreamCluster.isAnyoneLeaving(movingToOne(two, two)));
    }

    @Test
    void aLeavingNodeIsAnObstacleWhileItOwnsSlots() {
        assertTrue(StreamCluster.isAnyoneLeaving(movingToOne(two.withWeight(0), two)));
        assertFalse(StreamCluster.isAnyoneLeaving(movingToOne(two.withWeight(0), one)));
    }
}
