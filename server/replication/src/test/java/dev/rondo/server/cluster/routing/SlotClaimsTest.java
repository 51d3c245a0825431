package dev.rondo.server.cluster.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.proto.ClaimProtos.Claim;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Nodes with their {@link FormerSlots}, on a network and a clock that the test owns. */
class SlotClaimsTest {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);

    private record Message(NodeId from, NodeId to, Claim claim) {}

    private final Queue<Message> network = new ArrayDeque<>();
    private final List<Node> running = new ArrayList<>();
    private long nowNs = Long.MAX_VALUE - TIMEOUT_NS / 2; // overflows during the tests
    private long starts;
    private final Node first = new Node("1", 7001);
    private final Node second = new Node("2", 7002);

    private final class Node {
        final Keyspace keyspace = Keyspace.ofSlots(NodeRuntime.system(), DataTypes.STRINGS_ONLY, 1, 2, 3);
        final FormerSlots former = new FormerSlots(keyspace, () -> nowNs, () -> TIMEOUT_NS);
        final Member self;
        final SlotClaims claims;

        Node(String digit, int port) {
            self = new Member(new NodeId(digit.repeat(40)), ++starts, "127.0.0.1", port, port + 10_000, "", 100);
            claims = new SlotClaims(
                    self,
                    former,
                    former::withServed,
                    () -> running.stream().map(node -> node.self).toList(),
                    (to, claim) -> network.add(new Message(self.id(), to, claim)),
                    () -> nowNs);
            keyspace.beforeSlotLeaves(former::leaves);
            running.add(this);
        }

        void become(int index, Slot.Role... roles) {
            Slot slot = keyspace.slot(index);
            slot.lock();
            try {
                List.of(roles).forEach(role -> slot.become(role, true));
            } finally {
                slot.unlock();
            }
        }

        List<NodeId> claimants(int slot) {
            List<NodeId> nodes = new ArrayList<>();
            claims.addClaimants(slot, nodes);
            return nodes;
        }
    }

    private void deliver() throws IOException {
        for (Message message = network.poll(); message != null; message = network.poll()) {
            for (Node node : running) {
                if (node.self.id().equals(message.to)) {
                    node.claims.received(message.from, message.claim);
                }
            }
        }
    }

    private void tick() throws IOException {
        running.forEach(node -> node.claims.tick());
        deliver();
    }

    @Test
    void slotsCountOnlyAfterAClientOfAnyNodeHasLearntTheTopology() throws IOException {
        first.become(1, Slot.Role.PRIMARY, Slot.Role.REPLICA);
        assertEquals(0, first.former.count());

        second.claims.noteClient();
        deliver();
        first.become(2, Slot.Role.PRIMARY, Slot.Role.PARKED, Slot.Role.PRIMARY);
        assertEquals(0, first.former.count(), "a handover that was refused");
        first.become(2, Slot.Role.PARKED, Slot.Role.REPLICA);
        first.become(3, Slot.Role.PRIMARY);
        assertEquals("{2, 3}", first.former.withServed().toString());
    }

    @Test
    void aFormerSlotIsClaimedUntilItsTimeIsOver() throws IOException {
        first.claims.noteClient();
        first.become(1, Slot.Role.PRIMARY, Slot.Role.ABSENT);
        nowNs += TIMEOUT_NS - 10;
        tick();
        assertEquals(List.of(first.self.id()), second.claimants(1));

        nowNs += 20;
        tick();
        assertEquals(0, first.former.count());
        assertEquals(List.of(), second.claimants(1));
    }

    @Test
    void aNewProcessAtAnAddressLearnsWhatTheLastOneClaimedThoughAnswersGetLost() throws IOException {
        first.claims.noteClient();
        first.become(1, Slot.Role.PRIMARY, Slot.Role.REPLICA);
        first.become(2, Slot.Role.PRIMARY);
        tick();
        running.remove(first);
        tick();

        Node emptied = new Node("3", 7001);
        emptied.claims.tick();
        Message question = network.remove();
        second.claims.received(question.from, question.claim);
        network.clear();
        assertFalse(emptied.claims.isAnswered());

        tick();
        assertTrue(emptied.claims.isAnswered());
        assertEquals("{1, 2}", emptied.former.withServed().toString());
        assertEquals(List.of(emptied.self.id()), second.claimants(2));
    }

    @Test
    void aNodeAtAnotherAddressOrAfterALongTimeInheritsNothing() throws IOException {
        first.claims.noteClient();
        first.become(1, Slot.Role.PRIMARY);
        tick();
        running.remove(first);
        Node moved = new Node("1", 7003);
        tick();
        assertEquals(0, moved.former.count());

        nowNs += TIMEOUT_NS + 1;
        tick();
        Node late = new Node("4", 7001);
        tick();
        assertTrue(late.claims.isAnswered());
        assertEquals(0, late.former.count());
    }

    @Test
    void aLostClaimIsRepeatedAndAnUnchangedOneOnlyThen() throws IOException {
        tick();
        tick();
        first.become(1, Slot.Role.PRIMARY);
        first.claims.tick();
        network.clear();
        first.claims.tick();
        assertEquals(List.of(), List.copyOf(network));

        nowNs += SlotClaims.REPEAT_NS;
        tick();
        assertEquals(List.of(first.self.id()), second.claimants(1));
    }
}
