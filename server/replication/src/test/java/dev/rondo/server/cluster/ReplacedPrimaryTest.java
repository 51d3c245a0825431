package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.table.SimulatedMembers;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What happens to a handover if a slot table replaces the old primary before it has the new primary's answer. The tests
 * run the nodes step by step.
 */
class ReplacedPrimaryTest {
    private static final int SLOT = 77;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long MS = 1_000_000;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private final SimulatedNode oldOwner = node(0);
    private final SimulatedNode newOwner = node(1);
    private final SimulatedNode successor = node(2);
    private final List<SimulatedNode> all = List.of(oldOwner, newOwner, successor);
    private SlotTable afterFailure = SlotTable.NONE;

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    /** The old owner asks the new owner to take the slot, and the question is still on its way. */
    @BeforeEach
    void beginTheHandover() {
        for (SimulatedNode node : all) {
            node.nextView = Set.of(oldOwner.member, newOwner.member, successor.member);
            node.hear();
        }
        List<NodeId> owners = ids(oldOwner, newOwner, successor);
        publish(table(1).owners(SLOT, owners).born(SLOT).build(), oldOwner, newOwner, successor);
        write(oldOwner, "first");
        settle();
        bus.stop(newOwner.id());
        publish(table(2).owners(SLOT, owners, ids(newOwner, successor)).build(), oldOwner, newOwner, successor);
        quiet();
        assertEquals(Slot.Role.PARKED, roleOfOldOwner());
    }

    /** If the new owner gets the slot only from a later table, the planner must see that this copy is older. */
    @Test
    void anUnansweredHandoverIsReportedWithTheTermThatOrderedIt() {
        SlotInventory parked = oldOwner.slotInventory();
        assertTrue(parked.isInSync(SLOT));
        assertEquals(Identity.of(newOwner.member), parked.origin(SLOT));
        assertEquals(2, parked.term(SLOT));

        publish(table(3).owners(SLOT, ids(newOwner, successor)).build(), newOwner, successor);
        bus.cut(oldOwner.id(), newOwner.id());
        bus.resume(newOwner.id());
        settle();
        assertEquals(Identity.of(newOwner.member), successor.slotInventory().origin(SLOT));
        assertEquals(3, successor.slotInventory().term(SLOT));
    }

    private Slot.Role roleOfOldOwner() {
        return oldOwner.keyspace.slot(SLOT).role();
    }

    /** The successor becomes the primary, because the old owner seems to be dead, and serves a write. */
    private void replaceThePrimary() {
        afterFailure = table(3).owners(SLOT, ids(successor, newOwner, oldOwner), ids(newOwner, successor))
                .build();
        publish(afterFailure, successor);
        write(successor, "second");
    }

    private static List<NodeId> ids(SimulatedNode... nodes) {
        return Stream.of(nodes).map(SimulatedNode::id).toList();
    }

    private SlotTable.Builder table(long epoch) {
        return SlotTable.builder(epoch, all.stream().map(node -> node.member).toList());
    }

    private static void publish(SlotTable table, SimulatedNode... hearers) {
        for (SimulatedNode node : hearers) {
            node.nextTable = table;
            node.hear();
        }
    }

    private static void write(SimulatedNode node, String key) {
        Slot slot = node.keyspace.slot(SLOT);
        slot.lock();
        try {
            assertTrue(slot.isPrimary());
            byte[][] set = {Ascii.bytes("SET"), Ascii.bytes(key), Ascii.bytes("value")};
            node.write(slot, NOW_MS, List.<byte[][]>of(set));
        } finally {
            slot.unlock();
        }
    }

    /** Processes everything that is possible without time passing. */
    private void quiet() {
        bus.runUntilQuiet(all);
    }

    private void settle() {
        for (int second = 0; second < 10; second++) {
            quiet();
            nowNs += 1000 * MS;
            all.forEach(SimulatedNode::tick);
        }
    }

    /** Delivers the question of the old owner before any message of the successor. */
    private void deliverQuestion() {
        bus.stop(successor.id());
        bus.resume(newOwner.id());
        quiet();
        bus.resume(successor.id());
    }

    /** All nodes get the newest table. Then the slot moves to the new owner, and every copy has these keys. */
    private void expectEverywhere(String... keys) {
        publish(afterFailure, oldOwner, newOwner);
        settle();
        assertTrue(newOwner.slotInventory().isPrimary(SLOT));
        SlotTable afterHandover =
                table(4).owners(SLOT, ids(newOwner, successor, oldOwner)).build();
        publish(afterHandover, oldOwner, newOwner, successor);
        settle();
        for (SimulatedNode node : all) {
            for (String key : keys) {
                assertTrue(node.holds(SLOT, key), key + " on " + SimulatedMembers.number(node));
            }
        }
        SimulatedNode.assertCopiesAgree(all, SLOT);
    }

    @Test
    void theNewOwnerTakesNothingFromAPrimaryThatItsTableHasReplaced() {
        replaceThePrimary();
        publish(afterFailure, newOwner);
        deliverQuestion();
        assertFalse(newOwner.slotInventory().isPrimary(SLOT));
        expectEverywhere("first", "second");
    }

    @Test
    void theNewOwnerGivesUpWhatItTookBeforeItKnewThatThePrimaryWasReplaced() {
        replaceThePrimary();
        deliverQuestion();
        write(newOwner, "third");
        publish(afterFailure, newOwner);
        assertFalse(newOwner.slotInventory().isPrimary(SLOT));
        expectEverywhere("first", "second", "third");
    }

    /** Otherwise an older copy would become the primary, and get some of the newer keys from the old owner. */
    @Test
    void theOldOwnerHasACompleteCopyIfTheNewOwnerDiesBeforeItsAnswerArrives() {
        bus.stop(oldOwner.id());
        deliverQuestion();
        assertTrue(newOwner.slotInventory().isPrimary(SLOT));
        publish(table(3).owners(SLOT, ids(newOwner, successor, oldOwner)).build(), oldOwner);
        assertTrue(oldOwner.slotInventory().isInSync(SLOT));
        bus.disconnect(newOwner.id());
        publish(table(4).owners(SLOT, ids(oldOwner, successor)).build(), oldOwner);
        write(oldOwner, "second");
        assertTrue(oldOwner.holds(SLOT, "first"));
    }

    @Test
    void theOldOwnerMergesIfTheNewOwnerServesTheSlotSinceAFailure() {
        afterFailure = table(3).owners(SLOT, ids(newOwner, successor, oldOwner)).build();
        publish(afterFailure, newOwner, oldOwner);
        assertEquals(Slot.Role.PARKED, roleOfOldOwner());
        write(newOwner, "second");
        deliverQuestion();
        assertEquals(Slot.Role.REPLICA, roleOfOldOwner());
        expectEverywhere("first", "second");
    }

    @Test
    void requestsDoNotWaitForeverForTheAnswerOfTheNewOwner() {
        bus.cut(oldOwner.id(), newOwner.id());
        publish(table(3).owners(SLOT, ids(newOwner, successor, oldOwner)).build(), oldOwner);
        for (int second = 0; second < 5; second++) {
            assertEquals(Slot.Role.PARKED, roleOfOldOwner());
            nowNs += 1000 * MS;
            oldOwner.tick();
        }
        assertEquals(Slot.Role.REPLICA, roleOfOldOwner());
    }

    /** A slot moves to and fro so quickly that the old owner has no time for its regular work in between. */
    @Test
    void anOlderTableThatIsAppliedAgainDoesNotDecideOnALaterHandover() {
        List<NodeId> here = ids(oldOwner, newOwner);
        List<NodeId> there = ids(newOwner, oldOwner);
        publish(table(3).owners(SLOT, there).build(), oldOwner); // must be applied again when the answer is there
        bus.resume(newOwner.id());
        quiet();
        publish(table(4).owners(SLOT, there, here).build(), newOwner);
        quiet();
        publish(table(5).owners(SLOT, here, there).build(), oldOwner, newOwner);
        quiet();
        assertTrue(newOwner.slotInventory().isPrimary(SLOT));
        publish(table(6).owners(SLOT, there, here).build(), newOwner);
        quiet();
        write(oldOwner, "second");
        oldOwner.tick();
        publish(table(7).owners(SLOT, there, here).build(), oldOwner); // made before anyone reported the handover
        write(oldOwner, "third");
    }
}
