package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.core.MemberId;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stories of nodes with a single group. They have the real timeouts, in simulated milliseconds. */
class OneGroupTest {
    private static final int LOG_BYTES = 2048;

    private SimulatedCluster cluster;
    private SimulatedNode leader;
    private List<SimulatedNode> followers;
    private LeaderTerm term;

    private void start(Acknowledgement level, int nodes) {
        found(level, nodes);
        awaitLeader(5000);
        cluster.runFor(500);
    }

    private void found(Acknowledgement level, int nodes) {
        NodeOptions options = NodeOptions.of(1, level, 32L * LOG_BYTES);
        cluster = new SimulatedCluster(SimulatedCluster.Setting.intact(options), new SplittableRandom(1));
        cluster.network.calm();
        for (int number = 1; number <= nodes; number++) {
            cluster.add(number);
        }
        cluster.found(0);
    }

    private void awaitLeader(int maxMs) {
        cluster.runUntil("a leader", maxMs, () -> cluster.leader(0) != null);
        leader = cluster.leader(0);
        term = leader.machine().term(0);
        followers = cluster.nodes().stream().filter(node -> node != leader).toList();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            assertTrue(leader.machine().write(0, 0));
        }
    }

    private void writeAndCommit(int count) {
        write(count);
        cluster.runUntil("the commit", () -> term.committed() == term.proposed());
    }

    private void assertAllHave(int values) {
        cluster.runUntil(
                "equal states",
                () -> cluster.isEqual(0) && leader.machine().slots(0).get(0).size() == values);
    }

    private void stallDisks(boolean areStalled) {
        cluster.nodes().forEach(node -> node.isDiskStalled = areStalled);
    }

    @ParameterizedTest
    @EnumSource
    void theLevelDecidesWhenAWriteIsAcknowledged(Acknowledgement level) {
        start(level, 3);
        stallDisks(true);
        write(1);
        assertEquals(level == Acknowledgement.AT_ONCE ? 1 : 0, term.acknowledged());
        cluster.runFor(200);
        assertEquals(level == Acknowledgement.SYNCED ? 0 : 1, term.acknowledged());
        assertEquals(0, term.committed());
        stallDisks(false);
        cluster.runUntil("the commit", () -> term.committed() == 1 && term.acknowledged() == 1);
    }

    @Test
    void syncsThatNoReplyWaitsForAreShared() {
        start(Acknowledgement.IN_MEMORY, 3);
        int before = leader.store.writes;
        for (int ms = 0; ms < 200; ms++) {
            write(1);
            cluster.runFor(1);
        }
        assertTrue(leader.store.writes - before <= 200 / 5 + 1, leader.store.writes - before + " syncs");
        cluster.runUntil("the commit without a further write", 50, () -> term.committed() == 200);
    }

    @Test
    void aNewGroupDoesNotWaitForAnElectionTimeout() {
        found(Acknowledgement.SYNCED, 3);
        NodeOptions options = NodeOptions.of(1, Acknowledgement.SYNCED, LOG_BYTES);
        awaitLeader((int) options.tick().toMillis() * options.raft().electionTicks() * 3 / 4);
    }

    @Test
    void theOnlyVoterAcknowledgesWhatItHasSynced() {
        start(Acknowledgement.IN_MEMORY, 1);
        stallDisks(true);
        write(1);
        cluster.runFor(200);
        assertEquals(0, term.acknowledged());
    }

    @Test
    void theTermKnowsWhichMembersHaveARecord() {
        start(Acknowledgement.AT_ONCE, 3);
        assertEquals(2, term.followersThatSynced(0));
        leader.isDiskStalled = true;
        followers.get(0).isDiskStalled = true;
        write(3);
        assertEquals(0, term.followersThatReceived(3));
        cluster.runFor(200);
        assertEquals(2, term.followersThatReceived(3));
        assertEquals(1, term.followersThatSynced(3));
        assertFalse(term.isSyncedLocally(1));
        stallDisks(false);
        cluster.runUntil("all syncs", () -> term.isSyncedLocally(3) && term.followersThatSynced(3) == 2);
        assertEquals(0, term.followersThatReceived(4));
        term.followers().forEach(each -> assertEquals(term.lastIndex(), each.syncedIndex()));
    }

    @Test
    void aLearnerDoesNotCountAsACopy() {
        start(Acknowledgement.AT_ONCE, 2);
        MemberId learner = cluster.add(3).identity(0);
        cluster.await(leader.raft().execute(0, group -> group.addLearner(learner)));
        write(1);
        assertAllHave(1);
        cluster.runFor(200);
        assertEquals(1, term.followersThatReceived(1));
        assertEquals(1, term.followersThatSynced(1));

        cluster.await(leader.raft().execute(0, group -> group.promote(learner)));
        cluster.runUntil("the second copy counts", () -> term.followersThatSynced(1) == 2);
    }

    @Test
    void theBacklogIsFullUntilAMajorityAndTheLeaderHaveSyncedIt() {
        start(Acknowledgement.AT_ONCE, 3);
        leader.isDiskStalled = true;
        write(200);
        assertTrue(term.isBacklogFull());
        writeAndCommit(0);
        assertTrue(term.isBacklogFull());
        leader.isDiskStalled = false;
        cluster.runUntil("room", () -> !term.isBacklogFull());
    }

    @Test
    void aLeaderWithoutAMajorityStopsSoonAndKeepsItsWrites() {
        start(Acknowledgement.AT_ONCE, 3);
        followers.forEach(SimulatedNode::crash);
        write(1);
        cluster.runFor(100);
        write(1);
        cluster.runUntil("the end of the term", 1000, term::isOver);
        followers.forEach(SimulatedNode::start);
        assertAllHave(2);
    }

    @Test
    void anOrderlyStopSyncsAllAcknowledgedWrites() {
        start(Acknowledgement.AT_ONCE, 1);
        write(1);
        leader.run();
        write(1);
        leader.raft().stop();
        cluster.runUntil("the stop", leader.raft()::isStopped);
        stallDisks(true);
        leader.crash();
        leader.start();
        assertAllHave(2);
    }

    @ParameterizedTest
    @EnumSource
    void anotherNodeServesWithinTwoSecondsOfACrash(Acknowledgement level) {
        start(level, 3);
        for (int round = 1; round <= 20; round++) {
            writeAndCommit(1);
            SimulatedNode crashed = leader;
            crashed.crash();
            awaitLeader(2000);
            crashed.start();
            assertAllHave(round);
            cluster.runFor(500);
        }
    }

    @Test
    void aGroupReturnsAtOnceAfterAllNodesHaveCrashed() {
        start(Acknowledgement.IN_MEMORY, 3);
        writeAndCommit(5);
        cluster.nodes().forEach(SimulatedNode::crash);
        cluster.nodes().forEach(SimulatedNode::start);
        awaitLeader(3000);
        assertAllHave(5);
    }

    @Test
    void aRestartedMajorityWaitsFiveSecondsForTheOtherVoters() {
        start(Acknowledgement.IN_MEMORY, 3);
        writeAndCommit(5);
        cluster.nodes().forEach(SimulatedNode::crash);
        followers.forEach(SimulatedNode::start);
        cluster.runFor(4900);
        assertEquals(List.of(), cluster.serving(0));
        awaitLeader(3000);
        assertEquals(5, leader.machine().slots(0).get(0).size());
    }

    @Test
    void aFollowerThatIsFarBehindGetsEntriesFromTheDisk() {
        start(Acknowledgement.SYNCED, 3);
        followers.get(0).crash();
        for (int i = 0; i < 50; i++) {
            writeAndCommit(20);
        }
        cluster.runFor(1000);
        assertTrue(cluster.await(leader.raft().logBytes()) <= LOG_BYTES);
        int reads = leader.store.reads;
        cluster.runFor(10_000);
        assertEquals(reads, leader.store.reads, "nothing is read for a dead follower");
        followers.get(0).start();
        assertAllHave(1000);
        assertTrue(leader.store.reads > reads);
        assertEquals(0, cluster.begunFetches);
    }

    @Test
    void aReloadRestoresTheStateOfAnyMember() {
        start(Acknowledgement.SYNCED, 3);
        writeAndCommit(200);
        assertAllHave(200);
        for (SimulatedNode node : cluster.nodes()) {
            node.machine().slots(0).get(0).clear();
            node.raft().reload(0);
        }
        assertAllHave(200);
        assertTrue(term.isOver());
    }

    @Test
    void failoversDoNotGetSlowerWithEachElection() {
        start(Acknowledgement.SYNCED, 3);
        int rounds = 200;
        int totalMs = 0;
        for (int round = 1; round <= rounds; round++) {
            writeAndCommit(1);
            SimulatedNode crashed = leader;
            crashed.crash();
            for (; cluster.leader(0) == null; totalMs += 10) {
                cluster.runFor(10);
            }
            awaitLeader(0);
            crashed.start();
            assertAllHave(round);
            cluster.runFor(500);
        }
        // The smaller of two timeouts between 1 and 2 s is 1.33 s on average.
        assertEquals(1330, totalMs / (double) rounds, 100);
    }
}
