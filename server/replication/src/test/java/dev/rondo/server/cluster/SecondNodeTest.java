package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.table.SimulatedMembers;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A single node gets a second one. All its slots lack a replica, and half of them should be handed over. */
class SecondNodeTest {
    private static final int SLOTS = 200;
    private static final int MOVING = SLOTS / 2;
    private static final int VALUE_BYTES = 100;
    /** All copies together take about six seconds. */
    private static final long BYTES_PER_SECOND = 4000;

    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long STEP_NS = 10_000_000;
    private static final int MAX_STEPS = 2000;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private final SimulatedNode first = node(0);
    private final SimulatedNode second = node(1);
    private final List<Member> members = List.of(first.member, second.member);

    @Test
    void slotsAreHandedOverWhileOthersAreStillBeingSynced() {
        join();
        runUntilCopied(SLOTS * 9 / 10);
        assertEquals(MOVING, handedOver());
    }

    @Test
    void noSlotIsParkedForANodeThatHasStopped() {
        join();
        runUntilCopied(SLOTS / 10);
        bus.stop(second.id());
        for (int steps = 0; steps < MAX_STEPS / 4; steps++) {
            step();
        }
        assertTrue(IntStream.range(0, SLOTS)
                .noneMatch(slot -> first.keyspace.slot(slot).role() == Slot.Role.PARKED));
    }

    @Test
    void aNodeThatLeavesWhileItIsFilledGetsNoMoreCopies() {
        join();
        runUntilCopied(SLOTS / 10);
        SlotTable.Builder alone = SlotTable.builder(3, List.of(first.member, second.member.withWeight(0)));
        IntStream.range(0, SLOTS).forEach(slot -> alone.owners(slot, List.of(first.id())));
        publish(alone.build());
        for (int steps = 0; steps < MAX_STEPS / 2; steps++) {
            step();
        }
        assertTrue(first.replication.slotsSynced() < SLOTS / 4, first.replication.slotsSynced() + " slots were copied");
    }

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    private void join() {
        SlotTable.Builder alone = SlotTable.builder(1, List.of(first.member, second.member));
        for (int slot = 0; slot < SLOTS; slot++) {
            alone.owners(slot, List.of(first.id())).born(slot);
        }
        for (SimulatedNode node : List.of(first, second)) {
            node.nextView = Set.of(first.member, second.member);
            node.hear();
        }
        publish(alone.build());
        for (int slot = 0; slot < SLOTS; slot++) {
            write(first.keyspace.slot(slot));
        }
        first.replication.limitFullSyncs(() -> BYTES_PER_SECOND);
        publish(shared(2));
    }

    private SlotTable shared(long epoch) {
        SlotTable.Builder shared = SlotTable.builder(epoch, members);
        List<NodeId> owners = List.of(first.id(), second.id());
        for (int slot = 0; slot < SLOTS; slot++) {
            shared.owners(slot, owners, slot < MOVING ? List.of(second.id(), first.id()) : owners);
        }
        return shared.build();
    }

    private void write(Slot slot) {
        byte[][] set = {Ascii.bytes("SET"), Ascii.bytes("key"), new byte[VALUE_BYTES]};
        slot.lock();
        try {
            first.write(slot, NOW_MS, List.<byte[][]>of(set));
        } finally {
            slot.unlock();
        }
    }

    private void publish(SlotTable table) {
        for (SimulatedNode node : List.of(first, second)) {
            node.nextTable = table;
            node.hear();
        }
    }

    private void runUntilCopied(int slots) {
        for (int steps = 0; first.replication.slotsSynced() < slots; steps++) {
            assertTrue(steps < MAX_STEPS, "the copies do not end");
            step();
        }
    }

    private void step() {
        nowNs += STEP_NS;
        while (bus.deliverOne() || first.stepAll() || second.stepAll()) {
            // until nothing more is possible at this time
        }
    }

    private int handedOver() {
        return second.slotInventory().primary().cardinality();
    }
}
