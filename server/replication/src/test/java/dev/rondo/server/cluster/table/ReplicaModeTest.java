package dev.rondo.server.cluster.table;

import static dev.rondo.server.cluster.SimulatedCommands.stateOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.cluster.SimulatedCommands.State;
import dev.rondo.server.cluster.SimulatedRules;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.primary.ReplicationProgress;
import dev.rondo.server.resp.Ascii;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a write counts as committed. The tests run the nodes step by step. */
class ReplicaModeTest {
    private static final int SLOT = 77;
    private static final long NOW_MS = 1_700_000_000_000L;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private final SimulatedRules rules = new SimulatedRules();
    private long nowNs = 1;
    private final SimulatedNode first = node(0);
    private final SimulatedNode second = node(1);
    private final SimulatedNode third = node(2);
    private final List<SimulatedNode> all = List.of(first, second, third);
    private final CommitLedger ledger = new CommitLedger(first.replication.replicaMode(rules));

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
        SimulatedNode.assertCopiesAgree(all, SLOT);
    }

    /** Sends nodes a slot table with the present and the target owners of the slot. The first owner is the primary. */
    private void table(long epoch, List<SimulatedNode> owners, List<SimulatedNode> target, SimulatedNode... hearers) {
        SlotTable.Builder table =
                SlotTable.builder(epoch, all.stream().map(node -> node.member).toList());
        table.owners(SLOT, ids(owners), ids(target));
        if (epoch == 1) {
            table.born(SLOT);
        }
        SlotTable built = table.build();
        for (SimulatedNode node : hearers) {
            node.nextTable = built;
            node.hear();
        }
    }

    private static List<NodeId> ids(List<SimulatedNode> nodes) {
        return nodes.stream().map(SimulatedNode::id).toList();
    }

    /** Makes the first node the primary of the slot, with these replicas. */
    private void firstWithFollowers(SimulatedNode... followers) {
        List<SimulatedNode> owners = java.util.stream.Stream.concat(
                        List.of(first).stream(), List.of(followers).stream())
                .toList();
        table(1, owners, owners, all.toArray(SimulatedNode[]::new));
        settle();
        for (SimulatedNode follower : followers) {
            assertTrue(isInSync(follower));
        }
    }

    private static boolean isInSync(SimulatedNode node) {
        Slot slot = node.keyspace.slot(SLOT);
        slot.lock();
        try {
            return slot.role() == Slot.Role.REPLICA && slot.isInSync();
        } finally {
            slot.unlock();
        }
    }

    private PendingCommit write(String key) {
        Slot slot = first.keyspace.slot(SLOT);
        return SimulatedCommands.commit(ledger, slot, NOW_MS, Ascii.bytes("SET"), Ascii.bytes(key), Ascii.bytes("x"));
    }

    /** What WAIT would wait for now, for a client that has written to the slot. */
    private ReplicationProgress progress() {
        BitSet slots = new BitSet();
        slots.set(SLOT);
        return first.replication.progress(slots);
    }

    /** Writes to a slot with two replicas. Only the second node receives the write. */
    private PendingCommit writtenWhileTheThirdStandsStill() {
        firstWithFollowers(second, third);
        bus.stop(third.id());
        PendingCommit commit = write("a");
        settle();
        assertTrue(second.holds(SLOT, "a"));
        return commit;
    }

    /** Processes everything that is possible within some seconds. */
    private void settle() {
        for (int second = 0; second < 5; second++) {
            bus.runUntilQuiet(all);
            nowNs += 1_000_000_000L;
            all.forEach(node -> node.roles.requestMissing());
        }
    }

    @Test
    void aWriteIsConfirmedOnceItsReplicaHasIt() {
        firstWithFollowers(second);
        PendingCommit commit = write("a");
        ReplicationProgress wait = progress();
        assertFalse(commit.isDecided(false));
        settle();
        assertEquals(1, wait.replicas());
        assertTrue(second.holds(SLOT, "a"));
        assertEquals(State.CONFIRMED, stateOf(commit));
    }

    @Test
    void theLagGrowsWhileAReplicaDoesNotAnswer() {
        firstWithFollowers(second);
        bus.stop(second.id());
        write("a");
        nowNs += 3_000_000_000L;
        assertTrue(first.replication.lagSeconds(second.id()) >= 3);

        bus.resume(second.id());
        settle();
        assertEquals(0, first.replication.lagSeconds(second.id()));
    }

    @Test
    void everyReplicaThatFollowsMustHaveIt() {
        PendingCommit commit = writtenWhileTheThirdStandsStill();
        assertEquals(State.WAITING, stateOf(commit));
        first.nextView = Set.of(first.member, second.member); // the third node is excluded
        first.hear();
        assertEquals(State.WAITING, stateOf(commit), "the other one is asked anew");
        settle();
        assertEquals(State.CONFIRMED, stateOf(commit));
    }

    @Test
    void aReplicaThatHasGivenItsCopyUpSinceDoesNotDoForOneThatIsGone() {
        PendingCommit commit = writtenWhileTheThirdStandsStill();
        table(2, List.of(first, third), List.of(first, third), second); // the first node does not have this table yet
        assertFalse(isInSync(second));
        first.nextView = Set.of(first.member, second.member);
        first.hear();
        assertEquals(State.WAITING, stateOf(commit));
        settle();
        assertEquals(State.WAITING, stateOf(commit), "nobody has a copy any more");
    }

    @Test
    void aWriteThatItsReplicaDroppedIsNotConfirmed() {
        firstWithFollowers(second);
        table(2, List.of(second, first), List.of(second, first), second); // the first node does not have this table yet
        assertTrue(second.keyspace.slot(SLOT).isPrimary());
        PendingCommit commit = write("a");
        PendingCommit undecided = write("b");
        ReplicationProgress wait = progress();
        settle();
        assertEquals(0, wait.replicas());
        assertFalse(second.holds(SLOT, "a"));
        assertEquals(State.WAITING, stateOf(commit));
        table(2, List.of(second, first), List.of(second, first), first);
        assertEquals(State.LOST, stateOf(commit));
        assertEquals(CommitMode.NOT_REPLICATED, undecided.error(List.of(undecided), false));
        assertEquals(
                CommitMode.LOST_TO_ANOTHER,
                undecided.error(List.of(undecided, commit), false),
                "a request tells of its lost write");
    }

    /** The primary must know this at once, not only after the slot's next write. */
    @Test
    void aReplicaThatRejectsItsCopyDoesNotCount() {
        firstWithFollowers();
        write("a");
        table(2, List.of(first, second), List.of(first, second), first, second);
        second.stepAll(); // asks for a copy
        bus.stop(second.id());
        settle();
        table(3, List.of(first), List.of(first), second); // the first node does not have this table yet
        bus.resume(second.id());
        settle();
        assertFalse(second.holds(SLOT, "a"));
        assertEquals(0, progress().replicas());
    }

    @Test
    void whoeverIsExcludedGetsNothingConfirmed() {
        firstWithFollowers(second);
        second.nextView = Set.of(second.member, third.member); // the first node does not know this view yet
        second.hear();
        PendingCommit commit = write("a");
        settle();
        assertFalse(second.holds(SLOT, "a"));
        assertTrue(isInSync(second), "it can still take the slot over");
        assertEquals(State.WAITING, stateOf(commit));
    }

    @Test
    void aNodeThatComesBackUnawareIsFollowedAnew() {
        firstWithFollowers(second);
        second.nextView = Set.of(second.member, third.member);
        second.hear();
        PendingCommit commit = write("a");
        settle();
        second.nextView = Set.of(first.member, second.member, third.member);
        second.hear();
        settle();
        assertTrue(second.holds(SLOT, "a"));
        assertEquals(State.WAITING, stateOf(commit), "it is asked");
        settle();
        assertEquals(State.CONFIRMED, stateOf(commit));
    }

    @Test
    void aWriteWaitsForAReplicaThatIsYetToCome() {
        firstWithFollowers();
        PendingCommit commit = write("a");
        settle();
        assertEquals(State.WAITING, stateOf(commit));
        table(2, List.of(first, third), List.of(first, third), first, second, third);
        settle();
        assertTrue(third.holds(SLOT, "a"));
        assertEquals(State.WAITING, stateOf(commit), "it is asked");
        settle();
        assertEquals(State.CONFIRMED, stateOf(commit));
    }

    @Test
    void aWriteThatWasHandedOverWithItsSlotIsConfirmed() {
        firstWithFollowers(second);
        PendingCommit commit = write("a");
        table(2, List.of(first, second), List.of(second, first), first, second, third);
        settle();
        assertTrue(second.keyspace.slot(SLOT).isPrimary());
        assertEquals(State.CONFIRMED, stateOf(commit));
    }

    @Test
    void aSlotIsNotHandedOverToWhoServesItAlreadyFromAnOlderCopy() {
        firstWithFollowers(second);
        table(2, List.of(first, second), List.of(second, first), first); // about to hand over the slot
        second.nextView = Set.of(second.member, third.member); // the first node does not know this view yet
        second.hear();
        PendingCommit commit = write("a");
        table(3, List.of(second), List.of(second), second);
        second.nextView = Set.of(first.member, second.member, third.member);
        second.hear();
        settle();
        assertEquals(State.WAITING, stateOf(commit), "it was not handed over");

        table(3, List.of(second), List.of(second), first);
        settle();
        assertEquals(State.LOST, stateOf(commit));
        assertFalse(second.holds(SLOT, "a"), "and discarded");
    }

    @Test
    void withoutReplicasAWriteGoesOnIfTheRulesSaySo() {
        rules.withoutReplicas = CommitRules.WithoutReplicas.CONTINUE;
        firstWithFollowers();
        assertEquals(State.UNCONFIRMED, stateOf(write("a")));
    }

    // ---- WAIT ----

    @Test
    void aReplicaThatCompletedItsCopyLaterStandsInForOneThatIsGone() {
        firstWithFollowers(second);
        bus.stop(second.id());
        write("a");
        ReplicationProgress wait = progress();
        settle();
        assertEquals(0, wait.replicas());
        first.nextView = Set.of(first.member, third.member);
        table(2, List.of(first, third), List.of(first, third), first, third);
        settle();
        assertTrue(third.holds(SLOT, "a"));
        wait.lookAnew();
        assertEquals(1, wait.replicas());
        assertEquals(1, progress().replicas());
    }

    @Test
    void aSlotThatWasHandedOverIsWaitedForNoLonger() {
        firstWithFollowers(second);
        write("a");
        ReplicationProgress before = progress();
        table(2, List.of(first, second), List.of(second, first), first, second, third);
        settle();
        assertTrue(second.keyspace.slot(SLOT).isPrimary());
        assertEquals(1, progress().replicas(), "the new owner has it");
        before.lookAnew();
        assertEquals(1, before.replicas());
    }

    @Test
    void aSlotThatAnotherPrimaryHasWonIsWaitedForUntilItIsMerged() {
        rules.withoutReplicas = CommitRules.WithoutReplicas.CONTINUE;
        firstWithFollowers(second);
        second.nextView = Set.of(second.member, third.member); // the first node does not know this view yet
        second.hear();
        write("a");
        table(2, List.of(second), List.of(second), second);
        table(2, List.of(second), List.of(second), first);
        assertEquals(0, progress().replicas());
        second.nextView = Set.of(first.member, second.member, third.member);
        second.hear();
        settle();
        assertTrue(second.holds(SLOT, "a"));
        assertEquals(1, progress().replicas());
    }

    @Test
    void whoHasWrittenNothingIsToldHowManyReplicasEverySlotHas() {
        firstWithFollowers(second, third);
        assertEquals(2, first.replication.progress(new BitSet()).replicas());
        bus.stop(third.id());
        first.nextView = Set.of(first.member, second.member);
        first.hear();
        settle();
        assertEquals(1, first.replication.progress(new BitSet()).replicas());
    }

    @Test
    void aWriteIsRefusedAtOnceIfTheTablePlansNoReplica() {
        CommitMode mode = first.replication.replicaMode(rules);
        firstWithFollowers();
        assertFalse(mode.mayWrite(first.keyspace.slot(SLOT)));

        table(2, List.of(first, second), List.of(first, second), first, second, third);
        assertTrue(mode.mayWrite(first.keyspace.slot(SLOT)), "it can wait for the full sync");
        settle();
    }
}
