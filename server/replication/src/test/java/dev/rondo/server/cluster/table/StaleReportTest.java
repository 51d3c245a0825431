package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.cluster.SimulatedCommands.State;
import dev.rondo.server.cluster.SimulatedPlanner;
import dev.rondo.server.cluster.SimulatedRules;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What mode {@code replica} confirms while a copy moves from one node to another, and the planner's reports are old.
 * The tests run the nodes step by step.
 */
class StaleReportTest {
    private static final int SLOT = 77;
    private static final long NOW_MS = 1_700_000_000_000L;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private final SimulatedRules rules = new SimulatedRules();
    private final SimulatedPlanner planner = new SimulatedPlanner(random, new int[] {SLOT}, 2);
    private long nowNs = 1;
    private final SimulatedNode primary = node(0);
    private final SimulatedNode oldReplica = node(1);
    private final SimulatedNode newReplica = node(2);
    private final List<SimulatedNode> all = List.of(primary, oldReplica, newReplica);
    private final CommitLedger ledger = new CommitLedger(primary.replication.replicaMode(rules));

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    @BeforeEach
    void begin() {
        for (SimulatedNode node : all) {
            node.nextView = Set.of(primary.member, oldReplica.member, newReplica.member);
            node.hear();
        }
        publish(table(1).owners(SLOT, ids(primary, oldReplica)).born(SLOT).build(), all);
        settle();
        assertEquals(State.CONFIRMED, outcome(write("early")));
    }

    @Test
    void noConfirmedWriteIsLostIfOldReportsDropTheLastCompleteReplica() {
        List<SlotReport> oldReports = reportsAtTheEndOfTheMove();
        PendingCommit during = breakStreamWithWrite("during");
        PendingCommit after = write("after");
        boolean isDuringConfirmed = outcome(during) == State.CONFIRMED;
        boolean isAfterConfirmed = outcome(after) == State.CONFIRMED;

        publish(planner.plan(3, primary.table, oldReports, false, true), all);
        assertFalse(oldReplica.holds(SLOT, "early"), "the old replica has dropped its copy");
        primaryDies();

        assertTrue(newReplica.slotInventory().isPrimary(SLOT));
        assertTrue(newReplica.holds(SLOT, "early"));
        assertEquals(isDuringConfirmed, newReplica.holds(SLOT, "during"));
        assertEquals(isAfterConfirmed, newReplica.holds(SLOT, "after"));
    }

    @Test
    void writesAreConfirmedWhenTheLostCopyIsCompleteAgain() {
        reportsAtTheEndOfTheMove();
        PendingCommit during = breakStreamWithWrite("during");
        PendingCommit after = write("after");
        assertEquals(State.WAITING, outcome(during));
        assertEquals(State.WAITING, outcome(after));
        settle();
        assertEquals(State.CONFIRMED, outcome(during));
        assertEquals(State.CONFIRMED, outcome(after));
        assertTrue(newReplica.holds(SLOT, "after"));
    }

    @Test
    void writesDoNotWaitForALostCopyThatTheTableHasDropped() {
        reportsAtTheEndOfTheMove();
        PendingCommit during = breakStreamWithWrite("during");
        publish(table(3).owners(SLOT, ids(primary, oldReplica)).build(), all);
        assertEquals(State.CONFIRMED, outcome(during));
    }

    @Test
    void writesDoNotWaitForALostCopyIfTheRulesSaySo() {
        rules.withoutReplicas = CommitRules.WithoutReplicas.CONTINUE;
        reportsAtTheEndOfTheMove();
        assertEquals(State.CONFIRMED, outcome(breakStreamWithWrite("during")));
        assertEquals(State.CONFIRMED, outcome(write("after")));
    }

    @Test
    void writesDoNotWaitForTheFirstCopyOfAReplica() {
        bus.stop(newReplica.id());
        publish(move(), List.of(primary, oldReplica));
        assertEquals(State.CONFIRMED, outcome(write("a")));
    }

    @Test
    void aNodeGetsAReplicaOnlyWhenThePrimarysOwnTableNamesIt() {
        publish(move(), List.of(newReplica));
        settle();
        assertFalse(newReplica.holds(SLOT, "early"));
        assertFalse(primary.slotInventory().isFollowedBy(Identity.of(newReplica.member), SLOT));
        publish(move(), all);
        settle();
        assertTrue(newReplica.slotInventory().isInSync(SLOT));
        assertTrue(primary.slotInventory().isFollowedBy(Identity.of(newReplica.member), SLOT));
    }

    /** A node can still ask for a copy after the primary has applied the last table. No further table ends the wait. */
    @Test
    void writesDoNotWaitForANodeThatIsNoOwner() {
        publish(move(), List.of(newReplica));
        settle();
        bus.cut(primary.id(), newReplica.id());
        assertEquals(State.CONFIRMED, outcome(write("during")));
    }

    private SlotTable.Builder table(long epoch) {
        return SlotTable.builder(epoch, all.stream().map(node -> node.member).toList());
    }

    private SlotTable move() {
        List<NodeId> owners = ids(primary, newReplica, oldReplica);
        return table(2).owners(SLOT, owners, ids(primary, newReplica)).build();
    }

    private static List<NodeId> ids(SimulatedNode... nodes) {
        return Stream.of(nodes).map(SimulatedNode::id).toList();
    }

    private static void publish(SlotTable table, List<SimulatedNode> hearers) {
        for (SimulatedNode node : hearers) {
            node.nextTable = table;
            node.hear();
        }
    }

    private static SlotReport report(SimulatedNode node) {
        return new SlotReport(node.member, node.table.epoch(), SlotTable.NONE, node.slotInventory());
    }

    /** Lets the new replica get its copy, and returns the reports of that moment. */
    private List<SlotReport> reportsAtTheEndOfTheMove() {
        publish(move(), all);
        settle();
        assertTrue(newReplica.slotInventory().isInSync(SLOT));
        return all.stream().map(StaleReportTest::report).toList();
    }

    /** Loses a write on its way to the new replica. The replica notices this, but does not ask for a copy yet. */
    private PendingCommit breakStreamWithWrite(String key) {
        bus.cut(primary.id(), newReplica.id());
        PendingCommit commit = write(key);
        pass();
        bus.heal(primary.id(), newReplica.id());
        pass();
        pass();
        assertTrue(newReplica.slotInventory().isOutdated(SLOT));
        return commit;
    }

    private void primaryDies() {
        bus.disconnect(primary.id());
        List<SimulatedNode> survivors = List.of(oldReplica, newReplica);
        for (SimulatedNode node : survivors) {
            node.nextView = Set.of(oldReplica.member, newReplica.member);
            node.hear();
        }
        List<SlotReport> reports = List.of(report(oldReplica), report(newReplica));
        publish(planner.plan(4, newReplica.table, reports, false, true), survivors);
    }

    private PendingCommit write(String key) {
        Slot slot = primary.keyspace.slot(SLOT);
        return SimulatedCommands.commit(ledger, slot, NOW_MS, Ascii.bytes("SET"), Ascii.bytes(key), Ascii.bytes("x"));
    }

    private State outcome(PendingCommit commit) {
        return SimulatedCommands.outcome(commit, this::pass);
    }

    /** Lets 200 ms pass, and processes everything that is possible. Nobody repeats a request for a copy. */
    private void pass() {
        nowNs += 200_000_000;
        bus.runUntilQuiet(all);
    }

    /** Lets all replicas get their copies. */
    private void settle() {
        for (int round = 0; round < 10; round++) {
            all.forEach(node -> node.roles.requestMissing());
            pass();
        }
    }
}
