package dev.rondo.server.cluster.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.table.SimulatedMembers;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.keyspace.Slot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Where a node sends clients while another node dies. */
class ClientRoutingTest {
    private static final int COPIED_HERE = 7;
    private static final int COPIED_THERE = 8;
    private static final int COPIED_NOWHERE = 9;

    private final Random random = new Random(1);
    private final Member self = SimulatedMembers.member(1);
    private final Member victim = SimulatedMembers.member(2);
    private final Member third = SimulatedMembers.member(3);
    private final SimulatedNode node = new SimulatedNode(self, new SimulatedBus(random), random, () -> 0);
    private long nowNs = Long.MAX_VALUE - 1_000_000_000; // overflows during the tests
    private final Map<NodeId, Long> heardAtNs = new HashMap<>();
    private final ClientRouting clientRouting =
            new ClientRouting(self, () -> node.table, node.replication.states(), this::wasHeardAfter, () -> nowNs);

    @BeforeEach
    void aTableInWhichTheVictimServes() {
        node.table = SlotTable.builder(1, List.of(self, victim, third))
                .owners(COPIED_HERE, List.of(victim.id(), self.id()))
                .owners(COPIED_THERE, List.of(victim.id(), third.id()))
                .owners(COPIED_NOWHERE, List.of(victim.id()))
                .build();
        clientRouting.viewChanged(List.of(self, victim, third));
    }

    private List<Member> served() {
        return List.of(
                clientRouting.servedBy(COPIED_HERE),
                clientRouting.servedBy(COPIED_THERE),
                clientRouting.servedBy(COPIED_NOWHERE));
    }

    private List<Member> told() {
        return clientRouting.layout(false).served().stream()
                .map(ServedRange::primary)
                .toList();
    }

    @Test
    void clientsAreSentToTheSuccessorsOfAMemberWhoseSocketsAreClosedAsLongAsTheyAre() {
        assertEquals(List.of(victim, victim, victim), served());
        assertEquals(List.of(victim), told());
        assertFalse(clientRouting.isSuccessor(COPIED_HERE));

        clientRouting.suspected(Set.of(Identity.of(victim)));
        assertEquals(List.of(self, third, victim), served());
        assertEquals(List.of(self, third, victim), told());
        assertTrue(clientRouting.isSuccessor(COPIED_HERE));
        assertFalse(clientRouting.isSuccessor(COPIED_THERE));
        assertFalse(clientRouting.isSuccessor(COPIED_NOWHERE));

        clientRouting.suspected(Set.of());
        assertEquals(List.of(victim, victim, victim), served());
        assertFalse(clientRouting.isSuccessor(COPIED_HERE));
    }

    @Test
    void theLayoutIsComputedOnceForEachTable() {
        assertSame(clientRouting.layout(false), clientRouting.layout(false));

        node.table = SlotTable.ofOne(2, third);
        assertEquals(List.of(third), told());
    }

    @Test
    void theLayoutIsKeptAfterAReportThatTheTableShowsAlready() {
        ClientRouting.Layout before = clientRouting.layout(false);

        clientRouting.taken(Identity.of(victim), COPIED_THERE);
        assertSame(before, clientRouting.layout(false));
    }

    @Test
    void aReportedHandoverIsToldAlthoughTheTableIsTheSame() {
        node.table = SlotTable.builder(2, List.of(self, victim, third))
                .owners(COPIED_THERE, List.of(victim.id(), third.id()), List.of(third.id(), victim.id()))
                .build();
        assertEquals(List.of(victim), told());

        clientRouting.taken(Identity.of(third), COPIED_THERE);
        assertEquals(List.of(third), told());
    }

    /** After a short split, the bus can exclude a node when the links work again. Raft still lets it lead. */
    @Test
    void aLeaderOutsideTheViewGetsItsClientsAsSoonAsItIsHeardAgain() {
        heardAtNs.put(victim.id(), nowNs - 1);
        clientRouting.viewChanged(List.of(self, third));
        assertEquals(List.of(self, third, victim), served());

        heardAtNs.put(victim.id(), ++nowNs);
        clientRouting.lookWhoIsGone();
        assertEquals(List.of(victim, victim, victim), served());
    }

    @Test
    void whoHasLeftTheViewHasSuccessorsUntilThereMustBeATable() {
        clientRouting.viewChanged(List.of(self, third));
        assertEquals(List.of(self, third, victim), served());
        nowNs += ClientRouting.GONE_NS - 1;
        clientRouting.lookWhoIsGone();
        assertEquals(List.of(self, third, victim), served());
        nowNs++;
        clientRouting.lookWhoIsGone();
        assertEquals(List.of(victim, victim, victim), served());
    }

    @Test
    void clientsAreNotToldOfAMemberThatIsGoneUnlessNobodyElseHasItsSlots() {
        clientRouting.suspected(Set.of(Identity.of(third)));
        assertEquals(List.of(self, victim), clientRouting.layout(false).members());
        clientRouting.suspected(Set.of(Identity.of(victim)));
        assertEquals(List.of(self, victim, third), clientRouting.layout(false).members());
    }

    @Test
    void copiesInTheZoneOfTheAskedNodeComeFirstAndTheOthersByTheirIds() {
        Member primary = withReplicaPort(1, "north");
        Member east = withReplicaPort(2, "east");
        Member west = withReplicaPort(3, "west");
        Member alsoWest = withReplicaPort(4, "west");
        node.table = SlotTable.builder(2, List.of(primary, east, west, alsoWest))
                .owners(COPIED_THERE, List.of(primary.id(), alsoWest.id(), west.id(), east.id()))
                .build();
        assertEquals(List.of(west, alsoWest, east), copiesToldBy(alsoWest));
        assertEquals(List.of(east, west, alsoWest), copiesToldBy(east));
        assertEquals(List.of(east, west, alsoWest), copiesToldBy(primary));
    }

    private static Member withReplicaPort(int number, String zone) {
        Member plain = SimulatedMembers.member(number);
        int port = plain.port();
        return new Member(
                plain.id(), plain.incarnation(), plain.host(), port, 0, port + 1000, plain.busPort(), zone, 1);
    }

    private List<Member> copiesToldBy(Member asked) {
        ClientRouting routing =
                new ClientRouting(asked, () -> node.table, node.replication.states(), this::wasHeardAfter, () -> nowNs);
        return routing.layout(false).served().get(0).replicas();
    }

    @Test
    void whoWaitsForASuccessorLooksAgainWhenTheMemberIsBack() {
        clientRouting.suspected(Set.of(Identity.of(victim)));
        int[] retried = {0};
        Slot slot = node.keyspace.slot(COPIED_HERE);
        slot.lock();
        slot.park(() -> retried[0]++);
        slot.unlock();
        clientRouting.lookWhoIsGone();
        assertEquals(0, retried[0]);
        clientRouting.suspected(Set.of());
        assertEquals(1, retried[0]);
    }

    private boolean wasHeardAfter(NodeId other, long atNs) {
        return heardAtNs.getOrDefault(other, atNs) - atNs > 0;
    }
}
