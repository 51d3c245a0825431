package dev.rondo.server.cluster.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A primary with a large heap, and its replica with 30 MB. So a share has 10 MB at first. */
class WriteAllowancesTest {
    private static final int MB = 1 << 20;

    private final List<Node> nodes =
            List.of(new Node(1, Slot.Role.PRIMARY, 3000L * MB), new Node(2, Slot.Role.REPLICA, 30 * MB));
    private final Node primary = nodes.get(0);
    private final Node replica = nodes.get(1);
    private final List<Member> members = List.of(primary.member, replica.member);
    private final SlotTable table = SlotTable.builder(1, members)
            .owners(0, List.of(primary.member.id(), replica.member.id()))
            .build();
    private long nowNs;
    private boolean isCut;

    private final class Node {
        final Keyspace keyspace = new Databases(NodeRuntime.system(), 1, Slot.Role.ABSENT, BuiltIns.TYPES).get(0);
        final Slot slot = Locked.lock(keyspace.slot(0));
        final Member member;
        final WriteAllowances allowances;

        Node(int number, Slot.Role role, long heapBytes) {
            member = new Member(new NodeId(Integer.toString(number).repeat(40)), number, "host", number, number, "", 1);
            allowances = new WriteAllowances(
                    member,
                    keyspace,
                    (to, message) -> {
                        if (!isCut) {
                            (number == 1 ? replica : primary).allowances.received(member.id(), message);
                        }
                    },
                    () -> nowNs);
            slot.become(role, true);
            keyspace.memory().limits().heapBytes(heapBytes);
        }

        void store(int megabytes) {
            for (int i = 0; i < megabytes * 128; i++) {
                slot.add(Ascii.decimal(slot.size()), new byte[8100]);
            }
        }
    }

    @BeforeEach
    void exchange() {
        nowNs += WriteAllowances.REPEAT_NS;
        nodes.forEach(node -> node.allowances.tick(table, () -> members));
    }

    private boolean mayWrite(int megabytes) {
        return primary.keyspace.memory().policy().allowanceCovers((long) megabytes * MB);
    }

    private void assertAllowanceIsAbout(int megabytes) {
        assertTrue(mayWrite(megabytes - 1));
        assertFalse(mayWrite(megabytes + 1));
    }

    @Test
    void writesUseTheAllowanceUp() {
        assertAllowanceIsAbout(10);
        primary.store(6);
        assertAllowanceIsAbout(4);
    }

    @Test
    void aWriteCountsOnceWhetherTheReplicaHasAppliedItOrNot() {
        primary.store(9);
        exchange();
        assertAllowanceIsAbout(7);
        replica.store(9);
        exchange();
        assertAllowanceIsAbout(7);
    }

    @Test
    void beforeItsFirstGrantAReplicaGetsNoWriteBeyondItsLimit() {
        isCut = true;
        Node started = new Node(1, Slot.Role.PRIMARY, 3000L * MB);
        List<NodeId> owners = List.of(started.member.id(), replica.member.id());
        Placement placement = new Placement(
                List.of(new Placement.Share(started.member, 3000L * MB), new Placement.Share(replica.member, 30 * MB)),
                SlotMap.of(slot -> owners));
        started.allowances.tick(
                SlotTable.builder(1, members)
                        .placement(placement)
                        .owners(0, owners)
                        .build(),
                () -> members);
        assertTrue(started.keyspace.memory().policy().allowanceCovers(29 * MB));
        assertFalse(started.keyspace.memory().policy().allowanceCovers(31 * MB));
    }

    @Test
    void aSlotThatIsTakenOverIsNoGrowth() {
        replica.store(9);
        replica.slot.become(Slot.Role.PRIMARY, true);
        assertEquals(0, replica.keyspace.memory().usage().growthBytes());
    }

    @Test
    void aFullReplicaStopsWritesUntilItIsSilent() {
        replica.store(31);
        exchange();
        assertFalse(mayWrite(0));
        isCut = true;
        nowNs += WriteAllowances.VALID_NS;
        exchange();
        assertTrue(mayWrite(100));
    }
}
