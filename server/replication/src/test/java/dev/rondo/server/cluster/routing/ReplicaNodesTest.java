package dev.rondo.server.cluster.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable.Range;
import dev.rondo.server.cluster.routing.ReplicaNodes.Replica;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaNodesTest {
    private final Member a = member('a', "east");
    private final Member b = member('b', "west");
    private final Member c = member('c', "east");
    private final List<Range> ranges = List.of(
            new Range(0, 9, List.of(a, b)),
            new Range(10, 19, List.of(a, c, b)),
            new Range(20, 29, List.of(a, b, c)),
            new Range(30, 39, List.of()),
            new Range(40, 49, List.of(a, b)),
            new Range(50, 59, List.of(b, a)));

    private static Member member(char digit, String zone) {
        NodeId id = new NodeId(String.valueOf(digit).repeat(40));
        return new Member(id, 1, "127.0.0.1", 7000 + digit, 0, 8000 + digit, 17_000 + digit, zone, 100);
    }

    private List<ServedRange> served(Set<Member> readable) {
        return ServedRange.of(
                ranges,
                readable::contains,
                Comparator.comparing((Member copy) -> copy.zone().equals("west"))
                        .thenComparing(ServedRange.BY_ID));
    }

    @Test
    void slotsWithTheSameCopiesAreOneRangeWhateverTheirOrder() {
        assertEquals(
                List.of(
                        new ServedRange(0, 9, a, List.of(b)),
                        new ServedRange(10, 29, a, List.of(c, b)),
                        new ServedRange(40, 49, a, List.of(b)),
                        new ServedRange(50, 59, b, List.of(a))),
                served(Set.of(a, b, c)));
    }

    @Test
    void withoutReplicaPortsOnlyPrimariesDivideTheSlots() {
        List<ServedRange> expected = List.of(
                new ServedRange(0, 29, a, List.of()),
                new ServedRange(40, 49, a, List.of()),
                new ServedRange(50, 59, b, List.of()));
        assertEquals(expected, served(Set.of()));
        assertEquals(expected, ServedRange.byPrimary(served(Set.of(a, b, c))));
    }

    @Test
    void aNodeIsAReplicaOfEachPrimaryUnderAnIdOfItsOwn() {
        List<Range> more = List.of(new Range(0, 1, List.of(a, c)), new Range(2, 3, List.of(b, c)));
        List<ServedRange> runs = ServedRange.of(more, copy -> true, ServedRange.BY_ID);
        ReplicaNodes nodes = new ReplicaNodes(List.of(a, b, c), runs);
        Replica ofA = new Replica(ReplicaNodes.ownId(c), c, a);
        Replica ofB = new Replica(nodes.id(c, b), c, b);
        assertEquals(List.of(ofA, ofB), nodes.all().subList(2, 4));
        assertTrue(nodes.of(a).contains(ofA) && nodes.of(b).contains(ofB));
        Set<NodeId> ids = new HashSet<>(List.of(a.id(), b.id(), c.id()));
        nodes.all().forEach(replica -> assertTrue(ids.add(replica.id()), replica::toString));
    }

    @Test
    void everyPrimaryIsNamedByOneReplicaPort() {
        List<ServedRange> runs = List.of(
                new ServedRange(0, 0, a, List.of(b, c)),
                new ServedRange(1, 1, b, List.of(a, c)),
                new ServedRange(2, 2, c, List.of(a, b)));
        ReplicaNodes nodes = new ReplicaNodes(List.of(a, b, c), runs);
        assertEquals(ReplicaNodes.ownId(a), nodes.id(a, b));
        assertEquals(ReplicaNodes.ownId(b), nodes.id(b, c));
        assertEquals(ReplicaNodes.ownId(c), nodes.id(c, a));
        assertEquals(6, nodes.all().size());
    }

    @Test
    void aNodeWithoutCopiesIsItsOwnReplica() {
        ReplicaNodes nodes = new ReplicaNodes(List.of(a), List.of(new ServedRange(0, 9, a, List.of())));
        assertEquals(List.of(new Replica(ReplicaNodes.ownId(a), a, a)), nodes.all());
    }
}
