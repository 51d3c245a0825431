package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A deletion is remembered until all nodes that may have the key know of it. The tests run the nodes step by step. */
class ForgottenDeletionTest {
    private static final int SLOT = 77;
    private static final long MS = 1_000_000;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private long epoch;
    private final SimulatedNode first = node(SimulatedMembers.member(0));
    private final SimulatedNode absent = node(SimulatedMembers.member(1));
    private final SimulatedNode newcomer = node(SimulatedMembers.member(2));

    private SimulatedNode node(Member member) {
        return new SimulatedNode(member, bus, random, () -> nowNs);
    }

    private static Set<Member> view(SimulatedNode... members) {
        return Set.copyOf(Stream.of(members).map(node -> node.member).toList());
    }

    /** Publishes a table with these members. The owners serve the slot, in this order. */
    private void table(List<SimulatedNode> members, SimulatedNode... owners) {
        SlotTable.Builder table = SlotTable.builder(
                ++epoch, members.stream().map(node -> node.member).toList());
        List<NodeId> ids = Stream.of(owners).map(SimulatedNode::id).toList();
        SlotTable next = (epoch == 1 ? table.owners(SLOT, ids).born(SLOT) : table.owners(SLOT, ids)).build();
        for (SimulatedNode node : members) {
            node.nextView = view(members.toArray(SimulatedNode[]::new));
            node.nextTable = next;
            node.hear();
        }
        pass(0);
    }

    /** Lets time pass and processes everything that is possible. */
    private void pass(long ms) {
        nowNs += ms * MS;
        for (int round = 0; round < 5; round++) {
            bus.runUntilQuiet(List.of(first, absent, newcomer));
            nowNs += 1000 * MS;
            Stream.of(first, absent, newcomer).forEach(SimulatedNode::tick);
        }
    }

    private void run(SimulatedNode node, String... words) {
        Slot slot = node.keyspace.slot(SLOT);
        slot.lock();
        try {
            assertTrue(slot.isPrimary());
            node.write(
                    slot,
                    node.nowMs(),
                    List.<byte[][]>of(Stream.of(words).map(Ascii::bytes).toArray(byte[][]::new)));
        } finally {
            slot.unlock();
        }
        pass(0);
    }

    private void cut(SimulatedNode node) {
        for (SimulatedNode other : List.of(first, absent, newcomer)) {
            bus.cut(node.id(), other.id());
        }
    }

    /** Gives two nodes a slot with a key. Then one of them is cut off, and continues to serve its copy. */
    @BeforeEach
    void oneIsCutOff() {
        table(List.of(first, absent), first, absent);
        run(first, "SET", "k", "v");
        assertTrue(absent.holds(SLOT, "k"));
        cut(absent);
        epoch++;
        table(List.of(absent), absent);
    }

    private void returns() {
        for (SimulatedNode other : List.of(first, newcomer)) {
            bus.heal(absent.id(), other.id());
        }
    }

    @Test
    void whoWasThereRemembersForWhomIsAway() {
        table(List.of(first), first);
        run(first, "DEL", "k");
        pass(600_000);
        returns();
        table(List.of(first, absent), first, absent);
        assertFalse(first.holds(SLOT, "k"));
        assertFalse(absent.holds(SLOT, "k"));
    }

    @Test
    void whoHasStartedSinceRemembersToo() {
        table(List.of(first), first);
        pass(60_000);
        table(List.of(first, newcomer), first, newcomer);
        newcomerDeletesAndTheAbsentReturns();
    }

    /** The absent node was in the view that the new node joined, but in no slot table that the new node has seen. */
    @Test
    void whoStartsJustAsAnotherIsCutOffRemembersToo() {
        for (SimulatedNode node : List.of(first, newcomer)) {
            node.nextView = view(first, newcomer);
            node.hear();
        }
        pass(0);
        table(List.of(first, newcomer), first, newcomer);
        newcomerDeletesAndTheAbsentReturns();
    }

    private void newcomerDeletesAndTheAbsentReturns() {
        table(List.of(first, newcomer), newcomer);
        run(newcomer, "DEL", "k");
        pass(600_000);
        returns();
        table(List.of(first, newcomer, absent), newcomer, absent);
        assertFalse(newcomer.holds(SLOT, "k"));
        assertFalse(absent.holds(SLOT, "k"));
    }

    @Test
    void afterTheReturnLittleIsRemembered() {
        table(List.of(first), first);
        table(List.of(first, newcomer), first, newcomer);
        returns();
        table(List.of(first, newcomer, absent), first, newcomer);
        pass(400_000);
        run(first, "DEL", "k");
        pass(20_000);
        for (SimulatedNode node : List.of(first, newcomer)) {
            Slot slot = node.keyspace.slot(SLOT);
            slot.lock();
            assertEquals(0, slot.deletions().deletedAt(Ascii.bytes("k")));
            slot.unlock();
        }
    }
}
