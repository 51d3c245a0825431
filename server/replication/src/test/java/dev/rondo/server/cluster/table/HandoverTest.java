package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a slot is parked for its handover. The tests run the nodes message by message. */
class HandoverTest {
    private static final int SLOT = 77;
    private static final int OTHER_SLOT = 78;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long MS = 1_000_000;
    /** Writes that exceed the maximum backlog for a handover. */
    private static final int MANY_WRITES = 30;

    private SimulatedBus bus;
    private SimulatedNode oldOwner;
    private SimulatedNode newOwner;
    private SimulatedNode witness;
    private long nowNs = 1;

    private SimulatedNode node(int i, Random random) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    @AfterEach
    void copiesAgree() {
        SimulatedNode.assertCopiesAgree(List.of(oldOwner, newOwner, witness), SLOT, OTHER_SLOT);
    }

    /** Gives {@code oldOwner} two slots, and {@code newOwner} copies of them. */
    private void settle(long seed) {
        Random random = new Random(seed);
        bus = new SimulatedBus(random);
        oldOwner = node(0, random);
        newOwner = node(1, random);
        witness = node(2, random);
        for (SimulatedNode node : List.of(oldOwner, newOwner, witness)) {
            node.nextView = Set.of(oldOwner.member, newOwner.member, witness.member);
            node.hear();
        }
        List<NodeId> present = List.of(oldOwner.id(), newOwner.id());
        publish(table(1).owners(SLOT, present)
                .born(SLOT)
                .owners(OTHER_SLOT, present)
                .born(OTHER_SLOT));
        for (int times = 0; times < 5; times++) {
            nowNs += 200 * MS;
            quiet();
        }
        assertTrue(newOwner.slotInventory().isInSync(SLOT)
                && newOwner.slotInventory().isInSync(OTHER_SLOT));
    }

    /** After {@link #settle}, {@code newOwner} should take over the first slot, but it has a large backlog. */
    private void begin(long seed) {
        settle(seed);
        List<NodeId> present = List.of(oldOwner.id(), newOwner.id());
        write(MANY_WRITES);
        publish(table(2).owners(SLOT, present, List.of(newOwner.id(), oldOwner.id()))
                .owners(OTHER_SLOT, present));
        oldOwner.stepAll();
        write(MANY_WRITES);
    }

    private SlotTable.Builder table(long epoch) {
        return SlotTable.builder(epoch, List.of(oldOwner.member, newOwner.member, witness.member));
    }

    private void publish(SlotTable.Builder table) {
        SlotTable next = table.build();
        for (SimulatedNode node : List.of(oldOwner, newOwner, witness)) {
            node.nextTable = next;
            node.hear();
        }
    }

    private void quiet() {
        boolean more = true;
        while (more) {
            more = bus.deliverOne() || oldOwner.stepAll() || newOwner.stepAll() || witness.stepAll();
        }
    }

    private void write(int times) {
        Slot slot = oldOwner.keyspace.slot(OTHER_SLOT);
        slot.lock();
        try {
            for (int i = 0; i < times; i++) {
                byte[][] set = {Ascii.bytes("SET"), Ascii.bytes("key-" + i), Ascii.bytes("value")};
                oldOwner.write(slot, NOW_MS, List.<byte[][]>of(set));
            }
        } finally {
            slot.unlock();
        }
    }

    private long backlog() {
        return oldOwner.replication.backlog(newOwner.id());
    }

    private Slot.Role role() {
        return oldOwner.keyspace.slot(SLOT).role();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aSlotIsParkedOnlyOnceLittleIsInFrontOfTheWordOfItsHandover(long seed) {
        begin(seed);
        long inFront = backlog();
        while (role() == Slot.Role.PRIMARY) {
            assertTrue(bus.deliverOne() || newOwner.stepAll(), "the heir catches up");
            inFront = backlog();
            oldOwner.stepAll();
        }
        assertTrue(inFront <= SimulatedNode.MAX_HANDOVER_BACKLOG_BYTES, inFront + " bytes were in front");
        quiet();
        assertTrue(newOwner.slotInventory().isPrimary(SLOT));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aSlotWhoseNewOwnerIsKeptBehindByEffectsIsHandedOverAllTheSame(long seed) {
        begin(seed);
        long missing = backlog(); // of the writes so far
        while (missing > 0) {
            long before = backlog();
            assertTrue(bus.deliverOne() || newOwner.stepAll() || oldOwner.stepAll());
            missing -= before - backlog();
            while (backlog() <= SimulatedNode.MAX_HANDOVER_BACKLOG_BYTES) {
                write(1);
            }
        }
        assertTrue(backlog() > SimulatedNode.MAX_HANDOVER_BACKLOG_BYTES);
        assertEquals(Slot.Role.PRIMARY, role());
        nowNs += 1001 * MS;
        oldOwner.stepAll();
        assertEquals(Slot.Role.PARKED, role());
        quiet();
        assertTrue(newOwner.slotInventory().isPrimary(SLOT));
    }

    /** The planner relies on this when it takes the move back. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void noHandoverBeginsToANodeThatIsLeaving(long seed) {
        begin(seed);
        List<NodeId> present = List.of(oldOwner.id(), newOwner.id());
        publish(SlotTable.builder(3, List.of(oldOwner.member, newOwner.member.withWeight(0), witness.member))
                .owners(SLOT, present, List.of(newOwner.id(), oldOwner.id()))
                .owners(OTHER_SLOT, present));
        quiet();
        nowNs += 1001 * MS;
        quiet();
        assertEquals(Slot.Role.PRIMARY, role());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void requestsForASlotThatWasHandedOverDoNotWaitForATableThatLagsBehind(long seed) {
        begin(seed);
        quiet();
        assertTrue(newOwner.slotInventory().isPrimary(SLOT));
        List<NodeId> present = List.of(oldOwner.id(), newOwner.id());
        SlotTable applied = oldOwner.table;
        oldOwner.table = table(3).owners(SLOT, present, List.of(newOwner.id(), oldOwner.id()))
                .build();
        assertFalse(oldOwner.roles.isDue(oldOwner.keyspace.slot(SLOT)));
        oldOwner.table = table(3).owners(SLOT, present).build();
        assertTrue(oldOwner.roles.isDue(oldOwner.keyspace.slot(SLOT)), "this table takes the move back");
        oldOwner.table = applied;
    }

    /** Clients may ask a node that is not involved in the handover, before a slot table contains it. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void theOthersKnowAtOnceWhoServesTheSlotNow(long seed) {
        begin(seed);
        assertNull(witness.handovers.servedBy(witness.table, SLOT));
        quiet();
        nowNs += 1001 * MS;
        quiet();
        assertTrue(newOwner.slotInventory().isPrimary(SLOT));
        assertEquals(newOwner.member, witness.handovers.servedBy(witness.table, SLOT));
        assertNull(witness.handovers.servedBy(witness.table, OTHER_SLOT));
    }
}
