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
import dev.rondo.server.replication.primary.ReplicationProgress;
import dev.rondo.server.resp.Ascii;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What happens to the changes of a primary while a script reads the slot on a replica. */
class ReplicaReadersTest {
    private static final int SLOT = 77;
    private static final int OTHER_SLOT = 78;
    private static final long MS = 1_000_000;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private final SimulatedNode primary = node(0);
    private final SimulatedNode replica = node(1);
    private final Slot copy = replica.keyspace.slot(SLOT);

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    @BeforeEach
    void begin() {
        for (SimulatedNode node : List.of(primary, replica)) {
            node.nextView = Set.of(primary.member, replica.member);
            node.hear();
        }
        List<NodeId> owners = List.of(primary.id(), replica.id());
        publish(SlotTable.builder(1, List.of(primary.member, replica.member))
                .owners(SLOT, owners)
                .born(SLOT)
                .owners(OTHER_SLOT, owners)
                .born(OTHER_SLOT)
                .build());
        for (int times = 0; times < 5; times++) {
            nowNs += 200 * MS;
            quiet();
        }
        set(SLOT, "0");
        quiet();
        assertEquals("0", valueOf(copy));
    }

    private void publish(SlotTable table) {
        for (SimulatedNode node : List.of(primary, replica)) {
            node.nextTable = table;
            node.hear();
        }
    }

    private void quiet() {
        boolean more = true;
        while (more) {
            more = bus.deliverOne() || primary.stepAll() || replica.stepAll();
        }
    }

    private void set(int index, String value) {
        Slot slot = primary.keyspace.slot(index);
        slot.lock();
        try {
            byte[][] set = {Ascii.bytes("SET"), Ascii.bytes("key"), Ascii.bytes(value)};
            primary.write(slot, primary.nowMs(), List.<byte[][]>of(set));
        } finally {
            slot.unlock();
        }
    }

    private static String valueOf(Slot slot) {
        slot.lock();
        try {
            Map<String, String> contents = SimulatedCommands.contents(slot);
            return contents.values().iterator().next().split(" ", 2)[0];
        } finally {
            slot.unlock();
        }
    }

    private SimulatedReader reader() {
        copy.lock();
        try {
            return new SimulatedReader(replica, copy);
        } finally {
            copy.unlock();
        }
    }

    private ReplicationProgress progress() {
        BitSet written = new BitSet();
        written.set(SLOT);
        return primary.replication.progress(written);
    }

    @Test
    void effectsWaitForTheScriptAndAreNotAcknowledged() {
        SimulatedReader reader = reader();
        set(SLOT, "1");
        set(SLOT, "2");
        set(OTHER_SLOT, "3");
        ReplicationProgress progress = progress();
        quiet();

        assertTrue(reader.reads());
        assertEquals("3", valueOf(replica.keyspace.slot(OTHER_SLOT)));
        assertEquals(0, progress.replicas());

        reader.end();
        assertEquals("2", valueOf(copy));
        quiet();
        assertEquals(1, progress.replicas());
    }

    @Test
    void aScriptThatTakesTooLongLosesTheSlot() {
        SimulatedReader reader = reader();
        set(SLOT, "1");
        quiet();
        nowNs += 400 * MS;
        set(OTHER_SLOT, "2");
        quiet();
        assertTrue(reader.reads());

        nowNs += 1100 * MS; // an idle sender asks for the acknowledgement
        quiet();
        assertFalse(reader.reads());
        assertEquals("1", valueOf(copy));
        assertEquals(0, primary.replication.backlog(replica.id()));
        assertTrue(copy.isInSync());
    }

    @Test
    void aScriptLosesTheSlotWhenTooManyBytesWait() {
        SimulatedReader reader = reader();
        for (int i = 1; i <= 100; i++) {
            set(SLOT, Integer.toString(i));
            quiet();
        }
        assertFalse(reader.reads());
        assertEquals("100", valueOf(copy));
    }

    @Test
    void aReplicaAppliesWhatWaitsBeforeItServesTheSlot() {
        SimulatedReader reader = reader();
        set(SLOT, "1");
        quiet();
        assertTrue(reader.reads());

        bus.disconnect(primary.id());
        replica.nextView = Set.of(replica.member);
        replica.nextTable = SlotTable.builder(2, List.of(replica.member))
                .owners(SLOT, List.of(replica.id()))
                .build();
        replica.hear();
        assertTrue(copy.isPrimary());
        assertEquals("1", valueOf(copy));
        assertFalse(reader.reads());
    }

    /** Otherwise the planner would prefer its old data to a copy from the successor. */
    @Test
    void aReplacedPrimaryReportsASlotAsUnmergedWhileAScriptKeepsIt() {
        Slot served = primary.keyspace.slot(SLOT);
        served.lock();
        try {
            assertTrue(new SimulatedReader(primary, served).reads());
        } finally {
            served.unlock();
        }
        List<Member> members = List.of(primary.member, replica.member);
        publish(SlotTable.builder(2, members)
                .owners(SLOT, List.of(replica.id(), primary.id()))
                .build());
        assertTrue(served.isPrimary());
        assertTrue(primary.slotInventory().isUnmerged(SLOT));

        publish(SlotTable.builder(3, members)
                .owners(SLOT, List.of(primary.id()))
                .build());
        assertTrue(primary.slotInventory().isPrimary(SLOT));
    }

    @Test
    void aScriptKeepsASlotThatDoesNotChangeWhenItsNodeBecomesThePrimary() {
        SimulatedReader reader = reader();
        replica.nextView = Set.of(replica.member);
        replica.nextTable = SlotTable.builder(2, List.of(replica.member))
                .owners(SLOT, List.of(replica.id()))
                .build();
        replica.hear();
        assertTrue(copy.isPrimary());
        assertTrue(reader.reads());
    }
}
