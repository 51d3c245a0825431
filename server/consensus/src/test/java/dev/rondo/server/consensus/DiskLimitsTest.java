package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.GroupStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DiskLimitsTest {

    private static NodeId id(int node) {
        return new NodeId(Integer.toString(node + 1).repeat(40));
    }

    /** The limits of the first of three voters. The others are away unless it is given whether they are full. */
    private DiskLimits limits(boolean... areFull) {
        Map<NodeId, DiskReport> disks = new HashMap<>();
        for (int node = 0; node < areFull.length; node++) {
            disks.put(id(node), new DiskReport(0, 0, 0, 0, 0, areFull[node]));
        }
        List<Long> voters = IntStream.range(0, 3)
                .mapToObj(node -> PeerTable.number(id(node)))
                .toList();
        return DiskLimits.of(id(0), disks, () -> List.of(new GroupStatus(voters, List.of(), voters, 0)));
    }

    @Test
    void aMajorityWithRoomGoesOnWithoutTheFullNode() {
        assertEquals(DiskLimits.NONE, limits(false, true, false));
        assertEquals(new DiskLimits(1, 1), limits(true, false, false));
    }

    @Test
    void withoutSuchAMajorityWritesAreRefusedAndAllNodesFollow() {
        assertEquals(new DiskLimits(1, 0), limits(true, true, true));
        assertEquals(new DiskLimits(1, 0), limits(false, true, true));
        assertEquals(new DiskLimits(1, 0), limits(true, false));
        assertEquals(new DiskLimits(1, 0), limits(false, true));
        assertEquals(DiskLimits.NONE, limits(false));
    }
}
