package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Position;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.RaftOptions;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stories of a few nodes without random faults. */
class RaftNodeTest {
    private static final RaftOptions RAFT = new RaftOptions(10, 2, 64 * 1024, 16);
    private static final int LONG_PAUSE = 100_000;

    private SimulatedCluster cluster = newCluster(1, EnumSet.allOf(NodeInvariant.class));

    private static SimulatedCluster newCluster(int groups, Set<NodeInvariant> invariants) {
        return newCluster(groups, invariants, RAFT);
    }

    private static SimulatedCluster newCluster(int groups, Set<NodeInvariant> invariants, RaftOptions raft) {
        NodeOptions options = new NodeOptions(groups, Duration.ofMillis(10), raft, 0, 64 * raft.maxMessageBytes());
        SimulatedCluster cluster = new SimulatedCluster(
                new SimulatedCluster.Setting(options, invariants, Set.of(), false), new SplittableRandom(1));
        cluster.network.calm();
        for (int number = 1; number <= 3; number++) {
            cluster.add(number);
        }
        for (int group = 0; group < groups; group++) {
            cluster.found(group);
        }
        return cluster;
    }

    /** Waits until one node serves the group, and returns it. */
    private SimulatedNode leader() {
        cluster.runUntil("a leader", () -> cluster.leader(0) != null);
        return Objects.requireNonNull(cluster.leader(0));
    }

    private SimulatedNode follower() {
        MemberId leader = leader().id;
        return cluster.nodes().stream()
                .filter(node -> !node.id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** Writes some values at once, and waits for the answers. */
    private void write(SimulatedNode leader, int count) {
        int before = cluster.history.writes();
        for (int i = 0; i < count; i++) {
            assertTrue(leader.machine().write(0, i % ListMachine.SLOTS));
        }
        cluster.runUntil("answers", () -> cluster.history.writes() == before + count);
    }

    private <T extends @Nullable Object> T execute(SimulatedNode node, Function<RaftGroup, T> action) {
        return cluster.await(node.raft().execute(0, action));
    }

    // ---- records and reads ----

    @Test
    void recordsThatWaitShareAnEntry() {
        SimulatedNode leader = leader();
        write(leader, 3300); // the first blocks are small
        long before = execute(leader, RaftGroup::lastIndex);
        write(leader, 1000);
        assertEquals(before + 1, execute(leader, RaftGroup::lastIndex));
        assertEquals(0, Objects.requireNonNull(leader.machine().term(0)).waitingBytes());
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
    }

    @Test
    void recordsGatherWhileAnEntryWaitsForItsMajority() {
        SimulatedNode leader = leader();
        long before = execute(leader, RaftGroup::lastIndex);
        for (int i = 0; i < 10; i++) {
            assertTrue(leader.machine().write(0, 0));
            leader.run();
        }
        cluster.runUntil("answers", () -> cluster.history.writes() == 10);
        assertEquals(before + 2, execute(leader, RaftGroup::lastIndex));
    }

    @Test
    void readsThatWaitShareAConfirmation() {
        SimulatedNode leader = leader();
        int before = cluster.messages();
        for (int i = 0; i < 1000; i++) {
            assertTrue(leader.machine().read(0, 0));
        }
        cluster.runUntil("answers", () -> cluster.history.reads() == 1000);
        assertTrue(cluster.messages() - before < 20);
    }

    /** The leader is asleep while the others elect a new one. Then it wakes up, but still reaches nobody. */
    private void readAtAnOldLeader(Set<NodeInvariant> invariants, boolean hasEarlierRead) {
        cluster = newCluster(1, invariants);
        SimulatedNode old = leader();
        write(old, 2);
        if (hasEarlierRead) { // the confirmation arrives during the sleep
            old.machine().read(0, 0);
            old.run();
        }
        old.pause(LONG_PAUSE);
        cluster.runFor(20);
        cluster.isolate(old);
        cluster.runUntil("a second leader", () -> cluster.serving(0).size() == 2);
        SimulatedNode successor = cluster.serving(0).stream()
                .filter(node -> node != old)
                .findFirst()
                .orElseThrow();
        write(successor, 2);
        int before = cluster.history.reads();
        old.machine().read(0, 0);
        old.pause(0);
        cluster.runFor(50);
        assertEquals(before + (hasEarlierRead ? 1 : 0), cluster.history.reads());
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIRM_READS", "CONFIRM_EARLIER_READS"})
    void anOldLeaderDoesNotAnswerReads(NodeInvariant invariant) {
        boolean hasEarlierRead = invariant == NodeInvariant.CONFIRM_EARLIER_READS;
        readAtAnOldLeader(EnumSet.allOf(NodeInvariant.class), hasEarlierRead);
        Set<NodeInvariant> others = EnumSet.complementOf(EnumSet.of(invariant));
        AssertionError failure = assertThrows(AssertionError.class, () -> readAtAnOldLeader(others, hasEarlierRead));
        assertTrue(failure.getCause().getMessage().contains("does not have what was known before"));
    }

    @Test
    void messagesOfManyGroupsTravelTogether() {
        cluster = newCluster(64, EnumSet.allOf(NodeInvariant.class));
        cluster.runUntil("leaders", () -> {
            for (int group = 0; group < 64; group++) {
                if (cluster.leader(group) == null) {
                    return false;
                }
            }
            return true;
        });
        cluster.runFor(100);
        int messages = cluster.messages();
        int packets = cluster.packets();
        cluster.runFor(1000);
        int perPacket = (cluster.messages() - messages) / (cluster.packets() - packets);
        assertTrue(perPacket > 64 / 4, "each node sends all its heartbeats in the same tick: " + perPacket);
    }

    /** The machine of a follower hangs, for example because a change takes long. */
    @Test
    void aSlowMachineDelaysNeitherItsGroupNorOthers() {
        cluster = newCluster(2, EnumSet.allOf(NodeInvariant.class));
        SimulatedNode slow = follower();
        cluster.runUntil("a leader of the other group", () -> cluster.leader(1) != null);
        cluster.await(Objects.requireNonNull(cluster.leader(1)).raft().transfer(1, slow.id));
        cluster.runUntil("the slow node leads the other group", () -> cluster.leader(1) == slow);
        LeaderTerm term = slow.machine().term(1);

        slow.machine().lock(0);
        write(leader(), 1);
        cluster.runUntil("a change waits", () -> slow.machine().applyingBytes(0) > 0);
        cluster.nodes().stream()
                .filter(node -> node != slow && !node.machine().serves(0))
                .forEach(SimulatedNode::crash);
        for (int i = 0; i < 10; i++) {
            write(leader(), 1000); // the slow node has to store them
        }
        assertTrue(slow.machine().applyingBytes(0) <= RAFT.maxMessageBytes());
        assertEquals(term, slow.machine().term(1), "it still leads the other group");
        slow.machine().unlock(0);
        SimulatedNode leader = leader();
        cluster.runUntil(
                "equal states",
                () -> Objects.equals(leader.machine().slots(0), slow.machine().slots(0)));
    }

    @Test
    void aMemberTakesNoMoreEntriesWhileItsMachineIsFarBehind() {
        RaftOptions raft = new RaftOptions(10, 2, 100, 16);
        cluster = newCluster(1, EnumSet.allOf(NodeInvariant.class), raft);
        SimulatedNode leader = leader();
        SimulatedNode slow = follower();
        slow.machine().lock(0);
        for (int i = 0; i < 10; i++) {
            write(leader, 200);
        }
        long most = 200L * raft.maxMessageBytes();
        assertTrue(leader.store.sizes().get(0).bytes() > most);
        assertTrue(slow.store.sizes().get(0).bytes() < most);
        assertTrue(execute(slow, RaftGroup::logBytes) < most);
        slow.machine().unlock(0);
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
    }

    /** It has all entries, so it can be elected. But it does not serve before its state has them. */
    @Test
    void aSlowMachineServesWhenItIsReady() {
        write(leader(), 1);
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
        SimulatedNode leader = leader();
        SimulatedNode slow = follower();
        slow.machine().lock(0);
        write(leader, 10);
        cluster.runUntil("changes wait", () -> slow.machine().applyingBytes(0) > 0);
        cluster.await(leader.raft().transfer(0, slow.id));
        cluster.runFor(50);
        assertEquals(RaftGroup.Role.LEADER, execute(slow, RaftGroup::role));
        assertFalse(slow.machine().serves(0));
        slow.machine().unlock(0);
        cluster.runUntil("it serves", () -> slow.machine().serves(0));
        write(slow, 1);
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
    }

    // ---- leaders ----

    @Test
    void aTransferLosesNothing() {
        SimulatedNode leader = leader();
        SimulatedNode successor = follower();
        int restores = cluster.restores;
        for (int i = 0; i < 10; i++) {
            leader.machine().write(0, 0);
        }
        assertTrue(cluster.await(leader.raft().transfer(0, successor.id)));
        cluster.runUntil("the successor serves", () -> successor.machine().serves(0));
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
        assertEquals(10, cluster.history.writes());
        assertEquals(restores, cluster.restores);
        assertEquals(successor.id, leader.machine().leader(0));
    }

    @Test
    void aLeaderServesAgainIfItsSuccessorIsDead() {
        SimulatedNode leader = leader();
        SimulatedNode successor = follower();
        successor.crash();
        assertTrue(cluster.await(leader.raft().transfer(0, successor.id)));
        assertFalse(leader.machine().serves(0));
        write(leader(), 1);
        assertTrue(leader.machine().serves(0));
    }

    @Test
    void aLeaderThatLosesItsOfficeDropsWhatIsNotCommitted() {
        SimulatedNode old = leader();
        write(old, 2);
        cluster.isolate(old);
        LeaderTerm term = Objects.requireNonNull(old.machine().term(0));
        old.machine().write(0, 0);
        cluster.runUntil("another leader", () -> cluster.leader(0) != null && cluster.leader(0) != old);
        write(leader(), 1);
        cluster.network.heal();
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
        assertTrue(term.isOver());
        assertEquals(2, term.committed());
        assertEquals(3, term.proposed());
    }

    @Test
    void aStateWithMoreThanItsRecordsIsRestored() {
        SimulatedNode leader = leader();
        write(leader, 2);
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
        LeaderTerm term = Objects.requireNonNull(leader.machine().term(0));
        Objects.requireNonNull(leader.machine().slots(0)).get(0).add(-1L); // there is no record of it
        assertFalse(cluster.isEqual(0));
        term.diverged();
        cluster.runUntil("the end of the term", term::isOver);
        write(leader(), 1);
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
    }

    // ---- checkpoints ----

    @Test
    void aCheckpointWaitsForTheCommitOfItsContent() {
        SimulatedNode leader = leader();
        write(leader, 1);
        long committed = execute(leader, RaftGroup::commitIndex);
        cluster.isolate(leader);
        leader.machine().write(0, 0);
        Checkpoint checkpoint = cluster.await(leader.raft().beginCheckpoint(0));
        CompletableFuture<Boolean> counts = leader.raft().endCheckpoint(Objects.requireNonNull(checkpoint));
        cluster.runFor(50);
        assertFalse(counts.isDone());
        assertEquals(0, leader.store.groups().get(0).snapshot().index());
        cluster.network.heal();
        assertTrue(cluster.await(counts));
        assertEquals(committed, leader.store.groups().get(0).snapshot().index());
    }

    @Test
    void aFollowerTurnsToTheNextLeaderIfTheFirstOneDiesDuringACopy() {
        SimulatedNode old = leader();
        SimulatedNode behind = follower();
        behind.crash();
        write(old, 10);
        cluster.runFor(200); // the other follower applies them
        cluster.nodes().stream()
                .filter(SimulatedNode::isUp)
                .forEach(node -> node.machine().checkpoint(0));
        cluster.runUntil("two checkpoints", () -> cluster.checkpoints == 2);
        behind.start();
        cluster.runUntil("a copy begins", () -> cluster.begunFetches == 1);
        old.crash();
        cluster.runUntil("the next leader serves", 1000, () -> cluster.leader(0) != null);
        write(leader(), 1);
        old.start();
        cluster.runFor(200); // the first copy ends too
        write(leader(), 1);
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
    }

    // ---- members ----

    @Test
    void aNodeJoinsAndLeavesAndJoinsAgain() {
        write(leader(), 10);
        leader().machine().checkpoint(0);
        cluster.runUntil("the checkpoint counts", () -> cluster.checkpoints == 1);
        SimulatedNode newcomer = cluster.add(4);
        for (int i = 0; i < 3; i++) {
            MemberId identity = newcomer.identity(0);
            assertEquals(newcomer.id.after(i), identity);
            assertNotNull(execute(leader(), group -> group.addLearner(identity)));
            cluster.runUntil("the newcomer has the state", () -> cluster.isEqual(0));
            cluster.runUntil("its promotion", () -> execute(leader(), group -> group.promote(identity)) != null);
            write(leader(), 10);
            removeFromGroup(newcomer);
            cluster.await(newcomer.leave(0));
            cluster.runUntil("the copy is gone", () -> newcomer.machine().slots(0) == null);
            if (i > 0) {
                newcomer.crash();
                newcomer.start();
            }
        }
    }

    @Test
    void whoLeavesAGroupMustGiveUpItsIdentity() {
        cluster.mayFail = true;
        SimulatedNode node = follower();
        removeFromGroup(node);
        CompletableFuture<?> left = node.raft().forget(0);
        cluster.runUntil("the end of the node", () -> node.raft().isStopped());
        assertTrue(left.isCompletedExceptionally());
        assertTrue(Objects.requireNonNull(node.machine().failure()).getMessage().contains("keeps its identity"));
    }

    @Test
    void theCheckpointOfAGroupThatTheNodeHasLeftNeverCounts() {
        write(leader(), 1);
        SimulatedNode node = follower();
        cluster.runUntil("equal states", () -> cluster.isEqual(0));
        Checkpoint checkpoint = Objects.requireNonNull(cluster.await(node.raft().beginCheckpoint(0)));
        removeFromGroup(node);
        cluster.await(node.leave(0));
        assertFalse(cluster.await(node.raft().endCheckpoint(checkpoint)));
    }

    private void removeFromGroup(SimulatedNode node) {
        if (node.machine().serves(0)) {
            cluster.await(node.raft().transfer(0, SimulatedCluster.id(1)));
            cluster.runUntil("another leader", () -> cluster.leader(0) != null && cluster.leader(0) != node);
        }
        Position removal = execute(leader(), group -> group.remove(node.identity(0)));
        assertNotNull(removal);
        cluster.runUntil("the removal", () -> execute(leader(), RaftGroup::commitIndex) >= removal.index());
    }

    @Test
    void aGroupIsFoundedOnce() {
        assertFalse(cluster.await(leader().raft().found(0, execute(leader(), RaftGroup::members))));
    }

    // ---- the end ----

    @Test
    void aNodeStopsForGoodIfItsDiskFails() {
        cluster.mayFail = true;
        SimulatedNode leader = leader();
        write(leader, 1);
        LeaderTerm term = Objects.requireNonNull(leader.machine().term(0));
        Checkpoint checkpoint = cluster.await(leader.raft().beginCheckpoint(0));
        leader.store.breakAfter(0);
        CompletableFuture<Boolean> answer = leader.raft().endCheckpoint(Objects.requireNonNull(checkpoint));
        cluster.runUntil("the end of the node", () -> leader.raft().isStopped());
        assertTrue(answer.isCompletedExceptionally());
        assertNotNull(leader.machine().failure());
        assertTrue(term.isOver());
        assertFalse(leader.machine().serves(0));
        assertTrue(leader.raft().execute(0, RaftGroup::term).isCompletedExceptionally());
        cluster.runUntil("another leader", () -> cluster.leader(0) != null);
        write(leader(), 1);
    }

    @Test
    void anOrderlyStopIsNoFailure() {
        SimulatedNode leader = leader();
        leader.raft().stop();
        cluster.runUntil("the end of the node", () -> leader.raft().isStopped());
        assertFalse(leader.machine().serves(0));
        write(leader(), 1);
        assertEquals(
                List.of(),
                cluster.nodes().stream()
                        .filter(node -> node.machine().failure() != null)
                        .toList());
    }
}
