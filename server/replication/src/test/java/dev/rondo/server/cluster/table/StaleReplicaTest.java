package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.UnexplainedRepairs;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.commit.Changes;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What happens to replicas that are incomplete or no longer complete. The tests run the nodes step by step. */
class StaleReplicaTest {
    private static final int SLOT = 77;
    private static final int OTHER_SLOT = 78;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long MS = 1_000_000;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private final SimulatedNode first = node(0);
    private final SimulatedNode second = node(1);
    private final SimulatedNode third = node(2);
    private final List<SimulatedNode> all = List.of(first, second, third);

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    @BeforeEach
    void begin() {
        for (SimulatedNode node : all) {
            node.nextView = Set.of(first.member, second.member, third.member);
            node.hear();
        }
    }

    @AfterEach
    void copiesAgree() {
        SimulatedNode.assertCopiesAgree(all, SLOT, OTHER_SLOT);
    }

    private static List<NodeId> ids(SimulatedNode... nodes) {
        return List.of(nodes).stream().map(SimulatedNode::id).toList();
    }

    private SlotTable.Builder table(long epoch) {
        return SlotTable.builder(epoch, all.stream().map(node -> node.member).toList());
    }

    private void publish(SlotTable.Builder table) {
        SlotTable next = table.build();
        for (SimulatedNode node : all) {
            node.nextTable = next;
            node.hear();
        }
    }

    /** Processes everything that is possible without time passing. */
    private void quiet() {
        bus.runUntilQuiet(all);
    }

    private void pass(long ms) {
        nowNs += ms * MS;
        quiet();
    }

    /** Makes the first node the primary of the slot, which has one key, and the second node its replica. */
    private void firstWithReplica() {
        publish(table(1).owners(SLOT, ids(first, second)).born(SLOT));
        write("SET k v");
        pass(200);
        assertTrue(second.slotInventory().isInSync(SLOT));
    }

    private void write(String command) {
        byte[][] words = Stream.of(command.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
        locked(first, slot -> {
            first.write(slot, NOW_MS, List.<byte[][]>of(words));
            return slot;
        });
    }

    private static <T> T locked(SimulatedNode node, Function<Slot, T> task) {
        Slot slot = node.keyspace.slot(SLOT);
        slot.lock();
        try {
            return task.apply(slot);
        } finally {
            slot.unlock();
        }
    }

    /**
     * Checks that the second node gives up its replica, and soon has a replica equal to that of the first node again.
     */
    private void expectComparison() {
        quiet();
        assertFalse(second.slotInventory().isInSync(SLOT));
        for (int i = 0; i < 5 && !second.slotInventory().isInSync(SLOT); i++) {
            second.roles.requestMissing();
            pass(200);
        }
        assertTrue(second.slotInventory().isInSync(SLOT));
        assertEquals(locked(first, SimulatedCommands::contents), locked(second, SimulatedCommands::contents));
    }

    private int entries(SimulatedNode node) {
        return locked(node, Slot::size);
    }

    @Test
    @UnexplainedRepairs.Expected
    void aCopyOnWhichAnEffectFailsIsComparedWithItsPrimary() {
        firstWithReplica();
        write("SET-OR-FAIL k w");
        expectComparison();
    }

    @Test
    void aWriteThatWasBrokenOffHasTheCopiesCompared() {
        firstWithReplica();
        locked(first, slot -> {
            SimulatedCommands.run(
                    slot, slot.position().nextVersion(NOW_MS), new byte[][] {Ascii.bytes("DEL"), Ascii.bytes("k")});
            Changes changes = new Changes(true);
            changes.of(slot);
            changes.incomplete(null);
            changes.commit(first.replication.commitPath(), NOW_MS);
            return slot;
        });
        expectComparison();
        assertEquals(0, entries(second));
    }

    @Test
    void aRequestThatWasLostWithItsStreamIsMadeAnewAtOnce() {
        quiet();
        bus.cut(first.id(), second.id());
        publish(table(1).owners(SLOT, ids(first, second)).born(SLOT));
        quiet(); // the request is lost
        bus.heal(first.id(), second.id());
        pass(200);
        second.replication
                .messages()
                .publish(Ascii.bytes("channel"), Ascii.bytes("message")); // the primary detects the gap
        pass(200);
        pass(200);
        second.roles.requestMissing();
        pass(200);
        assertTrue(second.slotInventory().isInSync(SLOT));
    }

    @Test
    void halfARecordIsForgottenWithTheNodeThatSentIt() {
        quiet();
        first.replication.messages().publish(Ascii.bytes("channel"), new byte[2000]);
        first.stepAll();
        while (bus.deliverOne()) {}
        second.nextView = Set.of(second.member, third.member); // the first node does not know this view yet
        second.hear();
        second.nextView = Set.of(first.member, second.member, third.member);
        second.hear();
        quiet();
        assertEquals(1, second.replication.streamGaps());
        assertEquals(0, third.replication.streamGaps());
    }

    @Test
    void aKeyThatTakesLongerThanCopiesMayPauseIsCopiedOnceWhileOthersAreWritten() {
        publish(table(1).owners(SLOT, ids(first)).born(SLOT));
        String large = "x".repeat(5 * SimulatedNode.STREAM_LIMIT_BYTES);
        write("SET large " + large);
        publish(table(2).owners(SLOT, ids(first, second)));
        for (int steps = 0; steps < 400; steps++) {
            nowNs += 100 * MS;
            bus.deliverOne();
            all.forEach(SimulatedNode::stepAll);
            if (steps % 10 == 0) {
                write("SET small x");
            }
            all.forEach(node -> node.roles.requestMissing());
        }
        pass(200);
        assertEquals(0, first.replication.brokenStreams());
        assertTrue(first.replication.bytesSynced() < 2L * large.length());
        assertTrue(second.slotInventory().isInSync(SLOT));
        assertEquals(2, entries(second));
    }

    @Test
    void bothEndsOfABrokenStreamReportAtOnce() {
        firstWithReplica();
        int ofPrimary = first.urgentReports;
        int ofReplica = second.urgentReports;
        for (int written = 0; written < 2 * SimulatedNode.STREAM_LIMIT_BYTES; written += 100) {
            write("SET k " + "x".repeat(100));
        }
        first.stepAll();
        assertEquals(1, first.replication.brokenStreams());
        assertTrue(first.urgentReports > ofPrimary);
        pass(200);
        assertTrue(second.urgentReports > ofReplica);
    }

    /** After a split, both sides can have counted equally far while each has deleted other keys. */
    @Test
    void anEmptyCopyGetsTheDeletionsOfAPrimaryWithTheSamePosition() {
        publish(table(1).owners(SLOT, ids(first)).born(SLOT));
        write("SET k v");
        write("DEL k");
        long sequence = locked(first, each -> each.position().sequence());
        long version = locked(first, each -> each.position().lastVersion());
        locked(second, slot -> {
            slot.reset(sequence, version);
            return slot;
        });
        publish(table(2).owners(SLOT, ids(first, second)));
        pass(200);
        assertTrue(second.slotInventory().isInSync(SLOT));
        assertTrue(locked(second, (Slot slot) -> slot.deletions().hasAny()));
    }

    /**
     * Breaks the stream between the first two nodes. The second node notices, but does not ask for a new replica yet.
     */
    private void interruptWhileWriting(String value) {
        bus.cut(first.id(), second.id());
        write("SET late " + value);
        first.stepAll();
        bus.heal(first.id(), second.id());
        nowNs += 200 * MS;
        while (second.slotInventory().isInSync(SLOT)) {
            first.stepAll();
            bus.deliverOne();
        }
    }

    private void firstDies() {
        bus.disconnect(first.id());
        for (SimulatedNode node : List.of(second, third)) {
            node.nextView = Set.of(second.member, third.member);
            node.hear();
        }
    }

    @Test
    void aCopyWhoseStreamBrokeServesTheSlotIfItsPrimaryDiesBeforeTheyHaveCompared() {
        firstWithReplica();
        interruptWhileWriting("v");
        firstDies();
        assertTrue(second.slotInventory().isOutdated(SLOT));
        second.nextTable = SlotTable.builder(2, List.of(second.member, third.member))
                .owners(SLOT, ids(second, third))
                .build();
        second.hear();
        assertTrue(second.slotInventory().isPrimary(SLOT));
        assertTrue(second.holds(SLOT, "k"));
        assertEquals(1, second.roles.takenOutdated.sum());
    }

    @Test
    void aCopyOfWhichAPartWasReplacedIsNoLastResort() {
        firstWithReplica();
        interruptWhileWriting("x".repeat(2000));
        nowNs += 5000 * MS;
        second.roles.requestMissing();
        while (second.slotInventory().isOutdated(SLOT)) {
            all.forEach(SimulatedNode::stepAll);
            bus.deliverOne();
        }
        firstDies();
        assertFalse(second.slotInventory().isOutdated(SLOT));
        assertTrue(second.slotInventory().isStale(SLOT));
    }

    @Test
    void aCopyGivenUpWhileSlotsMoveIsKeptAndReportedAsStaleUntilNoneDoes() {
        firstWithReplica();
        publish(table(2).owners(SLOT, ids(first, third))
                .owners(OTHER_SLOT, ids(first, second), ids(first, third))
                .born(OTHER_SLOT));
        assertFalse(second.slotInventory().isInSync(SLOT));
        assertTrue(second.slotInventory().isStale(SLOT));
        assertEquals(1, entries(second));
        publish(table(3).owners(SLOT, ids(first, third)).owners(OTHER_SLOT, ids(first, third)));
        assertFalse(second.slotInventory().isStale(SLOT));
        assertEquals(0, entries(second));
    }

    @Test
    void aNodeThatWasReplacedReportsWhatItHadAsStaleUntilItsTurnComes() {
        firstWithReplica();
        SlotTable.Builder without = SlotTable.builder(2, List.of(second.member, third.member));
        SlotTable madeWithout = without.owners(SLOT, ids(second, third)).build();
        for (SimulatedNode node : all) {
            node.nextTable = madeWithout;
            node.hear();
        }
        pass(200);
        assertFalse(first.slotInventory().isPrimary(SLOT));
        assertTrue(second.slotInventory().isPrimary(SLOT));
        publish(table(3).owners(SLOT, ids(second, third))
                .owners(OTHER_SLOT, ids(second, third), ids(second, first))
                .born(OTHER_SLOT));
        assertTrue(first.slotInventory().isStale(SLOT));
        assertEquals(1, entries(first));
    }
}
