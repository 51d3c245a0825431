package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.SlotTable;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which requests for copies count as urgent, because their slots lack replicas. */
class RefillTest {
    private static final int SLOTS = 8;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long SECOND_NS = 1_000_000_000;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private final SimulatedNode primary = node(0);
    private final SimulatedNode replica = node(1);
    private final SimulatedNode third = node(2);
    private final List<SimulatedNode> all = List.of(primary, replica, third);

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs, new SimulationTrace(false));
    }

    @BeforeEach
    void begin() {
        for (SimulatedNode node : all) {
            node.nextView = Set.of(primary.member, replica.member, third.member);
            node.hear();
        }
        SlotTable.Builder first = table(1, ids(primary, replica), ids(primary, replica));
        IntStream.range(0, SLOTS).forEach(first::born);
        publish(first, all);
        IntStream.range(0, SLOTS).forEach(this::write);
        settle();
    }

    @Test
    void aReplicaThatAsksTheOldPrimaryAfterAHandoverMakesNothingUrgent() {
        publish(table(2, ids(primary, replica, third), ids(third, replica)), all);
        assertEquals(SLOTS, third.holdings().primary().cardinality());
        nowNs += 4 * SECOND_NS;
        replica.roles.requestMissing(); // its table still names the old primary
        settle();
        assertTrue(primary.replication.slotsMoving() > 0, "the requests have arrived");
        assertTrue(primary.replication.refillLastsNs() < 0);
    }

    @Test
    void requestsThatArriveBeforeTheTableBecomeUrgentWithIt() {
        replica.replication.limitCopies(() -> 1);
        bus.stop(primary.id());
        SlotTable.Builder next = table(2, ids(replica, third), ids(replica, third));
        publish(next, List.of(third));
        assertTrue(replica.replication.slotsMoving() > 0, "the requests have arrived");
        publish(next, List.of(replica));
        assertTrue(replica.replication.refillLastsNs() >= 0);
    }

    private static List<NodeId> ids(SimulatedNode... nodes) {
        return Stream.of(nodes).map(SimulatedNode::id).toList();
    }

    private SlotTable.Builder table(long epoch, List<NodeId> owners, List<NodeId> target) {
        SlotTable.Builder table = SlotTable.builder(epoch, List.of(primary.member, replica.member, third.member));
        IntStream.range(0, SLOTS).forEach(slot -> table.owners(slot, owners, target));
        return table;
    }

    private void publish(SlotTable.Builder table, List<SimulatedNode> to) {
        for (SimulatedNode node : to) {
            node.nextTable = table.build();
            node.hear();
        }
        settle();
    }

    private void write(int index) {
        Slot slot = primary.keyspace.slot(index);
        byte[][] set = {Ascii.bytes("SET"), Ascii.bytes("k"), new byte[100]};
        slot.lock();
        try {
            primary.write(slot, NOW_MS, List.<byte[][]>of(set));
        } finally {
            slot.unlock();
        }
    }

    private void settle() {
        bus.runUntilQuiet(all);
    }
}
