package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.cluster.SimulatedCommands.State;
import dev.rondo.server.cluster.SimulatedPlanner;
import dev.rondo.server.cluster.SimulatedRules;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitRules.WithoutReplicas;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * How a node comes to serve a slot from a replica that is not in sync, although no stream broke before the fault, and
 * how it gets the writes that it lacks. Mode {@code replica} loses no confirmed write in these cases. The tests run the
 * nodes step by step.
 */
class OutdatedReplicaTest {
    private static final int SLOT = 77;
    private static final long NOW_MS = 1_700_000_000_000L;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private final SimulatedPlanner planner = new SimulatedPlanner(random, new int[] {SLOT}, 2);
    private long nowNs = 1;
    private final SimulatedNode first = node(0);
    private final SimulatedNode second = node(1);
    private final SimulatedNode third = node(2);
    private final SimulatedNode[] all = {first, second, third};
    private final SimulatedRules rules = new SimulatedRules();
    private final CommitLedger firstLedger = ledger(first);

    @BeforeEach
    void begin() {
        view(all);
        publish(table(1, all).owners(SLOT, ids(first, second)).born(SLOT).build(), all);
        settle();
        assertEquals(State.CONFIRMED, outcome(write(first, firstLedger, "early")));
    }

    @Test
    void theOldReplicaTakesOverIfThePrimaryDiesInAHandoverAndTheCompleteCopyIsBehind() {
        List<NodeId> owners = ids(first, third, second);
        publish(table(2, all).owners(SLOT, owners, ids(first, third)).build(), all);
        settle();
        bus.stop(first.id()); // so the handover waits for an acknowledgement
        write(first, firstLedger, "before");
        publish(table(3, all).owners(SLOT, owners, ids(third, second)).build(), all);
        pass();
        bus.stop(third.id());
        PendingCommit last = write(first, firstLedger, "last");
        bus.resume(first.id());
        assertEquals(State.WAITING, outcome(last));
        assertTrue(second.slotInventory().isOutdated(SLOT), "a handover ends the feeds of the other replicas");

        bus.disconnect(first.id());
        bus.resume(third.id());
        view(second, third);
        assertTrue(third.slotInventory().isInSync(SLOT));
        assertFalse(third.holds(SLOT, "last"));
        plan(4, second.table, second, third);

        assertServesOutdated(second);
        assertTrue(second.holds(SLOT, "before"));
        assertTrue(second.holds(SLOT, "last"));
    }

    @Test
    void aReplicaTakesOverIfATableFromTheOtherSideOfASplitHasDisplacedItsPrimary() {
        view(first, second);
        view(third);
        assertEquals(State.CONFIRMED, outcome(write(first, firstLedger, "during")));
        publish(table(2, first, third).owners(SLOT, ids(third)).build(), first, second);
        settle();
        assertTrue(first.slotInventory().isUnmerged(SLOT));

        plan(3, first.table, first, second);

        assertServesOutdated(second);
        assertTrue(second.holds(SLOT, "during"));
    }

    @Test
    void aReplacedPrimaryThatIsCutOffServesOldDataUntilItMerges() {
        view(second, third);
        plan(2, second.table, second, third);
        settle();
        assertEquals(State.CONFIRMED, outcome(write(second, ledger(second), "during")));
        publish(second.table, first); // it hears the others, but they do not hear it
        view(first);
        plan(3, first.table, first);

        assertServesOutdated(first);
        assertFalse(first.holds(SLOT, "during"));
        assertEquals(State.WAITING, outcome(write(first, firstLedger, "alone")));

        view(all);
        plan(4, first.table, all);
        settle();
        assertFalse(first.slotInventory().isPrimary(SLOT));
        assertTrue(second.holds(SLOT, "during"));
        assertFalse(second.holds(SLOT, "alone"), "nobody has confirmed it");
    }

    @Test
    void aReplicaMergesItsCopyIfItsPrimaryDiesJustAsANodeWithANewerTableReturns() {
        cutOffFirst();
        bus.disconnect(second.id());
        view(first, third);
        plan(5, first.table, first, third);

        assertFirstGetsTheWritesOfTheOthers();
    }

    /** With data on disk, a slot has no primary while it waits for an owner that has died. */
    @Test
    void aReplicaMergesItsCopyIfOnlyALaterTableNamesTheWinner() {
        cutOffFirst();
        bus.disconnect(second.id());
        view(first, third);
        publish(table(5, first, third).lost(SLOT, third.table.lastOwners(SLOT)).build(), third);
        publish(table(6, first, third).owners(SLOT, ids(first, third)).build(), first, third);

        assertFirstGetsTheWritesOfTheOthers();
    }

    @Test
    void aReplicaMergesItsCopyIfItHasMissedTheTableThatPromotedIt() {
        cutOffFirst();
        bus.disconnect(second.id());
        view(third);
        third.getsNoTables = true;
        plan(3, third.table, third);
        third.getsNoTables = false;
        third.nextTable = null;
        view(first, third);
        plan(5, first.table, first, third);

        assertFirstGetsTheWritesOfTheOthers();
    }

    @Test
    void aReplicaMergesItsCopyIfItsPrimaryHasLostTheSlotAndDiesBeforeItHasMerged() {
        cutOffFirst();
        view(all);
        publish(table(5, all).owners(SLOT, ids(first, second, third)).build(), all);
        bus.disconnect(second.id());
        view(first, third);

        assertFirstGetsTheWritesOfTheOthers();
    }

    @Test
    void aReplicaMergesItsCopyEvenIfItIsOutdatedAndNoLongerWanted() {
        cutOffFirst();
        bus.cut(second.id(), third.id());
        write(second, ledger(second), "unconfirmed"); // breaks the stream
        second.stepAll();
        bus.heal(second.id(), third.id());
        pass();
        pass();
        assertTrue(third.slotInventory().isOutdated(SLOT));
        bus.disconnect(second.id());
        view(first, third);
        publish(table(5, first, third).owners(SLOT, ids(first)).build(), first, third);
        settle();

        assertTrue(first.holds(SLOT, "during"));
        assertFalse(first.holds(SLOT, "early"));
        assertFalse(third.holds(SLOT, "during"));
    }

    @Test
    void aReplicaThatIsMergingTakesOverIfTheWinnerDies() {
        cutOffFirst();
        bus.disconnect(second.id());
        view(first, third);
        plan(5, first.table, first, third);
        bus.disconnect(first.id());
        view(third);
        plan(6, third.table, third);
        settle();

        assertServesOutdated(third);
        assertTrue(third.holds(SLOT, "during"));
    }

    @Test
    void aReplicaThatHungDoesNotMergeItsOldCopy() {
        publish(table(2, all).owners(SLOT, ids(first, second, third)).build(), all);
        settle();
        replaceFirstAndForgetADeletion(
                table(3, second).owners(SLOT, ids(second)).build());

        view(second, third);
        plan(4, second.table, second, third);

        assertTheDeletionStays();
    }

    @Test
    void aCopyFromAnEarlierPrimaryIsNotMergedWhenANodeReturns() {
        publish(table(2, all).owners(SLOT, ids(first, second, third)).build(), all);
        settle();
        SlotTable without =
                table(3, second, third).owners(SLOT, ids(second, third)).build();
        replaceFirstAndForgetADeletion(without);
        publish(without, third); // its request for a new replica is lost

        view(second, third);
        publish(table(4, all).owners(SLOT, ids(second, third)).build(), second, third);

        assertTheDeletionStays();
    }

    /** Both sides make tables, and the first node makes the newest. The others set one key and delete another. */
    private void cutOffFirst() {
        rules.withoutReplicas = WithoutReplicas.CONTINUE; // otherwise the first node would not win the slot
        view(second, third);
        view(first);
        plan(2, second.table, second, third);
        plan(4, first.table, first);
        settle();
        CommitLedger ledger = ledger(second);
        assertEquals(State.CONFIRMED, outcome(write(second, ledger, "during")));
        assertEquals(State.CONFIRMED, outcome(delete(second, ledger, "early")));
    }

    private void assertFirstGetsTheWritesOfTheOthers() {
        settle();
        assertTrue(first.slotInventory().isPrimary(SLOT));
        assertTrue(third.slotInventory().isInSync(SLOT));
        for (SimulatedNode node : List.of(first, third)) {
            assertTrue(node.holds(SLOT, "during"));
            assertFalse(node.holds(SLOT, "early"));
        }
    }

    /** The second node takes over, while the third one hears nothing. */
    private void replaceFirstAndForgetADeletion(SlotTable next) {
        rules.withoutReplicas = WithoutReplicas.CONTINUE; // so the deletion is acknowledged
        bus.disconnect(first.id());
        view(second);
        view(third);
        publish(next, second);
        delete(second, ledger(second), "early");
        second.keyspace.forgetDeletions(NOW_MS + 1000);
    }

    private void assertTheDeletionStays() {
        settle();
        assertTrue(third.slotInventory().isInSync(SLOT));
        assertFalse(second.holds(SLOT, "early"));
    }

    private static void assertServesOutdated(SimulatedNode node) {
        assertTrue(node.slotInventory().isPrimary(SLOT));
        assertEquals(1, node.roles.takenOutdated.sum());
    }

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    private CommitLedger ledger(SimulatedNode node) {
        return new CommitLedger(node.replication.replicaMode(rules));
    }

    private static List<Member> members(SimulatedNode... nodes) {
        return Stream.of(nodes).map(node -> node.member).toList();
    }

    private static List<NodeId> ids(SimulatedNode... nodes) {
        return Stream.of(nodes).map(SimulatedNode::id).toList();
    }

    private static SlotTable.Builder table(long epoch, SimulatedNode... nodes) {
        return SlotTable.builder(epoch, members(nodes));
    }

    /** Gives these nodes a view that consists of them. */
    private static void view(SimulatedNode... nodes) {
        for (SimulatedNode node : nodes) {
            node.nextView = Set.copyOf(members(nodes));
            node.hear();
        }
    }

    private static void publish(SlotTable table, SimulatedNode... hearers) {
        for (SimulatedNode node : hearers) {
            node.nextTable = table;
            node.hear();
        }
    }

    /** Makes a table from new reports of these nodes, and gives it to them. */
    private void plan(long epoch, SlotTable newest, SimulatedNode... nodes) {
        List<SlotReport> reports = Stream.of(nodes)
                .map(node -> new SlotReport(node.member, node.table.epoch(), SlotTable.NONE, node.slotInventory()))
                .toList();
        publish(planner.plan(epoch, newest, reports, false, true), nodes);
    }

    private static PendingCommit write(SimulatedNode node, CommitLedger ledger, String key) {
        byte[][] command = {Ascii.bytes("SET"), Ascii.bytes(key), Ascii.bytes("x")};
        return SimulatedCommands.commit(ledger, node.keyspace.slot(SLOT), NOW_MS, command);
    }

    private static PendingCommit delete(SimulatedNode node, CommitLedger ledger, String key) {
        byte[][] command = {Ascii.bytes("DEL"), Ascii.bytes(key)};
        return SimulatedCommands.commit(ledger, node.keyspace.slot(SLOT), NOW_MS, command);
    }

    private State outcome(PendingCommit commit) {
        return SimulatedCommands.outcome(commit, this::pass);
    }

    /** Lets a second pass, and processes everything that is possible. Nobody repeats a request for a replica. */
    private void pass() {
        nowNs += 1_000_000_000L;
        bus.runUntilQuiet(List.of(all));
    }

    /** Lets all replicas get their replicas. */
    private void settle() {
        for (int round = 0; round < 5; round++) {
            Stream.of(all).forEach(node -> node.roles.requestMissing());
            pass();
        }
    }
}
