package dev.rondo.server.consensus.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.raft.core.MemberId;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.consensus.proto.RaftProtos.PlacementStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerTableTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_AGE_NS = 1000 * MS;
    private static final NodeId SELF = new NodeId("5".repeat(40));
    private static final NodeId ONE = new NodeId("f".repeat(40)); // its number is negative
    private static final NodeId TWO = new NodeId("2".repeat(40));
    private static final NodeId THREE = new NodeId("3".repeat(40));

    private long nowNs = -500;
    private final PeerTable peerTable = new PeerTable(SELF, SlotGroups.GROUPS, () -> nowNs);

    private static MemberId member(NodeId node) {
        return new MemberId(PeerTable.number(node), 1);
    }

    private static Heartbeat heartbeat(NodeId from, Heartbeat.Led... led) {
        return new Heartbeat("cluster", member(from), List.of(), 0, List.of(led));
    }

    private static Heartbeat.Led led(int group, long term, NodeId leader, NodeId... others) {
        return new Heartbeat.Led(
                group,
                term,
                PeerTable.number(leader),
                0,
                Stream.of(others).map(PeerTable::number).toList());
    }

    @Test
    void nodesAreKnownByTheirNumbers() {
        assertEquals(-1, PeerTable.number(ONE));
        assertEquals(0x2222222222222222L, PeerTable.number(TWO));
        assertNull(peerTable.node(member(TWO)));
        peerTable.heard(TWO, heartbeat(TWO));
        assertEquals(TWO, peerTable.node(member(TWO)));
        assertEquals(TWO, peerTable.node(new MemberId(PeerTable.number(TWO), 99)), "whatever happened to its disk");
    }

    @Test
    void aNodeWasHeardWhenItsNewsCameOrWhenAnotherOneHeardIt() {
        long beganNs = nowNs;
        assertFalse(peerTable.wasHeardAfter(ONE, beganNs));
        nowNs += 10 * MS;
        List<Heartbeat.Seen> seen =
                List.of(new Heartbeat.Seen(PeerTable.number(TWO), 5), new Heartbeat.Seen(PeerTable.number(THREE), 15));
        peerTable.heard(
                ONE,
                new Heartbeat(
                        "cluster",
                        member(ONE),
                        List.of(),
                        0,
                        heartbeat(ONE).departures(),
                        List.of(),
                        seen,
                        NodeDetails.getDefaultInstance()));
        assertTrue(peerTable.wasHeardAfter(ONE, beganNs));
        assertFalse(peerTable.wasHeardAfter(ONE, nowNs));
        assertTrue(peerTable.wasHeardAfter(TWO, beganNs));
        assertFalse(peerTable.wasHeardAfter(THREE, beganNs));
    }

    @Test
    void oldHeartbeatsDoNotCount() {
        Heartbeat first = heartbeat(ONE);
        peerTable.heard(ONE, first);
        peerTable.heard(THREE, new Heartbeat("", null, List.of(), 0, List.of()));
        nowNs += MAX_AGE_NS;
        peerTable.heard(TWO, heartbeat(TWO));
        assertEquals(first, peerTable.heartbeatOf(ONE, MAX_AGE_NS));
        assertEquals(2, peerTable.present(MAX_AGE_NS).size(), "a node without an identity is not present");
        nowNs++;
        assertNull(peerTable.heartbeatOf(ONE, MAX_AGE_NS));
        assertEquals(List.of(member(TWO)), peerTable.present(MAX_AGE_NS));
    }

    @Test
    void theLeaderOfTheLatestTermCounts() {
        peerTable.heard(ONE, heartbeat(ONE, led(0, 5, ONE, TWO)));
        peerTable.heard(TWO, heartbeat(TWO, led(0, 7, TWO, ONE, THREE)));
        peerTable.heard(ONE, heartbeat(ONE, led(0, 5, ONE, TWO)));
        assertEquals(List.of(TWO, ONE), peerTable.groups(MAX_AGE_NS).get(0), "the third node was never heard");
        peerTable.heard(THREE, heartbeat(THREE));
        assertEquals(List.of(TWO, ONE, THREE), peerTable.groups(MAX_AGE_NS).get(0));
        nowNs++;
        peerTable.heard(TWO, heartbeat(TWO, led(0, 7, TWO, ONE)));
        assertEquals(List.of(TWO, ONE), peerTable.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), peerTable.groups(MAX_AGE_NS).get(1));
    }

    @Test
    void aSilentLeaderDoesNotCount() {
        peerTable.heard(ONE, heartbeat(ONE, led(0, 5, ONE, TWO)));
        nowNs += MAX_AGE_NS + 1;
        peerTable.heard(TWO, heartbeat(TWO));
        assertEquals(List.of(), peerTable.groups(MAX_AGE_NS).get(0));
    }

    @Test
    void aNodeThatStillStartsIsNotReadyToLead() {
        Heartbeat loaded = new Heartbeat("cluster", member(ONE), List.of(), -1, List.of());
        peerTable.heard(
                ONE, loaded.with(NodeDetails.newBuilder().setStarting(true).build()));
        assertEquals(List.of(member(ONE)), peerTable.loaded(5, MAX_AGE_NS));
        assertEquals(List.of(), peerTable.ready(5, MAX_AGE_NS));
        assertEquals(List.of(), peerTable.steady(5, MAX_AGE_NS));
        peerTable.heard(ONE, loaded);
        assertEquals(List.of(member(ONE)), peerTable.steady(5, MAX_AGE_NS));
    }

    @Test
    void onlyNodesWithTheStateOfAGroupAreReadyForIt() {
        peerTable.heard(ONE, new Heartbeat("cluster", member(ONE), List.of(), 1L << 63, List.of()));
        peerTable.heard(TWO, new Heartbeat("cluster", member(TWO), List.of(), 1L << 5, List.of()));
        peerTable.heard(THREE, new Heartbeat("", null, List.of(), -1, List.of()));
        assertEquals(List.of(member(TWO)), peerTable.ready(5, MAX_AGE_NS));
        assertEquals(List.of(member(ONE)), peerTable.ready(63, MAX_AGE_NS));
        assertEquals(List.of(), peerTable.ready(6, MAX_AGE_NS));
        nowNs += MAX_AGE_NS + 1;
        assertEquals(List.of(), peerTable.ready(5, MAX_AGE_NS));
    }

    @Test
    void aNodeThatHasLeftAGroupIsAnotherMemberThere() {
        List<Integer> departures = new ArrayList<>(Collections.nCopies(SlotGroups.GROUPS, 0));
        departures.set(5, 2);
        peerTable.heard(
                ONE,
                new Heartbeat(
                        "cluster",
                        member(ONE),
                        List.of(),
                        -1,
                        departures,
                        List.of(),
                        List.of(),
                        NodeDetails.getDefaultInstance()));
        assertEquals(List.of(member(ONE)), peerTable.candidates(4, MAX_AGE_NS));
        assertEquals(List.of(member(ONE).after(2)), peerTable.candidates(5, MAX_AGE_NS));
        assertEquals(List.of(member(ONE).after(2)), peerTable.ready(5, MAX_AGE_NS));
    }

    // ---- leaders that this node can't hear ----

    private void tell(PeerTable from, NodeId sender, PeerTable to) {
        to.heard(sender, heartbeat(sender, from.heardOf(MAX_AGE_NS).toArray(Heartbeat.Led[]::new)));
    }

    @Test
    void aNodeTellsOfLeadersThatOthersCannotHear() {
        PeerTable between = new PeerTable(TWO, SlotGroups.GROUPS, () -> nowNs);
        between.heard(ONE, heartbeat(ONE, led(0, 5, ONE, TWO, SELF)));
        between.heard(TWO, heartbeat(TWO, led(1, 5, TWO)));
        tell(between, TWO, peerTable);
        assertEquals(List.of(), peerTable.groups(MAX_AGE_NS).get(0), "its address is not known yet");
        peerTable.met(ONE);
        peerTable.met(SELF);
        assertEquals(List.of(ONE, TWO, SELF), peerTable.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), peerTable.groups(MAX_AGE_NS).get(1), "each leader tells of itself");
        assertEquals(List.of(member(TWO)), peerTable.present(MAX_AGE_NS), "only those that were heard themselves");

        between.heard(THREE, heartbeat(THREE, led(0, 6, THREE)));
        peerTable.met(THREE);
        tell(between, TWO, peerTable);
        assertEquals(List.of(THREE), peerTable.groups(MAX_AGE_NS).get(0));
    }

    /** Otherwise two nodes could remind each other of a dead leader for ever. */
    @Test
    void hearsayDoesNotMakeALeaderYounger() {
        PeerTable other = new PeerTable(TWO, SlotGroups.GROUPS, () -> nowNs);
        peerTable.met(ONE);
        other.met(ONE);
        peerTable.heard(ONE, heartbeat(ONE, led(0, 5, ONE)));
        for (int i = 0; i < 9; i++) {
            tell(peerTable, SELF, other);
            nowNs += 100 * MS - 1;
            tell(other, TWO, peerTable);
            assertEquals(List.of(ONE), peerTable.groups(MAX_AGE_NS).get(0));
        }
        nowNs += 100 * MS + 10;
        tell(peerTable, SELF, other);
        tell(other, TWO, peerTable);
        assertEquals(List.of(), peerTable.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), other.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), peerTable.heardOf(MAX_AGE_NS));
    }

    @Test
    void aNodeDoesNotRepeatWhatOthersSayOfIt() {
        peerTable.heard(TWO, heartbeat(TWO, led(0, 5, SELF), led(1, 5, THREE)));
        assertEquals(
                List.of(1),
                peerTable.heardOf(MAX_AGE_NS).stream().map(Heartbeat.Led::group).toList());
    }

    // ---- the nodes that count ----

    private void tellWhomItHasSeen(PeerTable from, NodeId sender, PeerTable to) {
        List<Integer> departures = Collections.nCopies(SlotGroups.GROUPS, 0);
        to.heard(
                sender,
                new Heartbeat(
                        "",
                        member(sender),
                        List.of(),
                        0,
                        departures,
                        List.of(),
                        from.seen(2 * MAX_AGE_NS),
                        NodeDetails.getDefaultInstance()));
    }

    private static Set<Long> numbers(NodeId... nodes) {
        return Stream.of(nodes).map(PeerTable::number).collect(Collectors.toSet());
    }

    @Test
    void aNodeThatStartsLaterLearnsSinceWhenAnotherIsSilent() {
        PeerTable other = new PeerTable(TWO, SlotGroups.GROUPS, () -> nowNs);
        other.heard(THREE, heartbeat(THREE));
        nowNs += MAX_AGE_NS / 2;
        PeerTable restarted = new PeerTable(SELF, SlotGroups.GROUPS, () -> nowNs);
        restarted.heard(SELF, heartbeat(SELF));
        tellWhomItHasSeen(other, TWO, restarted);
        assertEquals(numbers(SELF, TWO, THREE), Set.copyOf(restarted.alive(MAX_AGE_NS)));

        nowNs += MAX_AGE_NS / 2 + 1;
        assertEquals(numbers(SELF, TWO), Set.copyOf(restarted.alive(MAX_AGE_NS)));
    }

    @Test
    void nodesDoNotRemindEachOtherOfADeadOne() {
        PeerTable other = new PeerTable(TWO, SlotGroups.GROUPS, () -> nowNs);
        other.heard(THREE, heartbeat(THREE));
        tellWhomItHasSeen(other, TWO, peerTable);
        assertEquals(List.of(new Heartbeat.Seen(PeerTable.number(TWO), 1)), peerTable.seen(MAX_AGE_NS));
    }

    @Test
    void aNodeWithoutAnIdentityDoesNotCount() {
        peerTable.heard(ONE, new Heartbeat("", null, List.of(), 0, List.of()));
        assertEquals(List.of(), peerTable.alive(MAX_AGE_NS));
        assertEquals(List.of(), peerTable.seen(MAX_AGE_NS));
    }

    @Test
    void onlyVotersThatFollowAndAreHeardAreInSync() {
        List<Long> all = Stream.of(SELF, ONE, TWO, THREE).map(PeerTable::number).toList();
        Heartbeat.Condition condition = new Heartbeat.Condition(all.subList(3, 4), all.subList(2, 3), 7, false);
        peerTable.heard(TWO, heartbeat(TWO));
        peerTable.heard(
                SELF,
                heartbeat(
                        SELF,
                        new Heartbeat.Led(0, 1, all.get(0), 0, all.subList(1, 4), condition),
                        new Heartbeat.Led(1, 1, all.get(0), 0, List.of(), Heartbeat.Condition.PROVISIONAL)));
        assertEquals(
                List.of(
                        new GroupStatus(all.subList(0, 3), all.subList(3, 4), all.subList(0, 1), 7),
                        GroupStatus.UNKNOWN),
                peerTable.statuses(MAX_AGE_NS).subList(0, 2));
        peerTable.heard(ONE, heartbeat(ONE));
        assertEquals(all.subList(0, 2), peerTable.statuses(MAX_AGE_NS).get(0).inSync());
    }

    // ---- the table ----

    @Test
    void leadersAreThePrimariesOfTheTable() {
        Member one = new Member(ONE, 1, "127.0.0.1", 7001, 17001, "", 100);
        Member two = new Member(TWO, 1, "127.0.0.1", 7002, 17002, "", 100);
        List<List<NodeId>> groups = List.of(List.of(TWO, THREE, ONE), List.of(), List.of(THREE, ONE), List.of(ONE));
        SlotTable table = PeerTable.table(9, List.of(one, two), groups);
        assertEquals(9, table.epoch());
        assertEquals(
                List.of(
                        new SlotTable.Range(0, 4095, List.of(two, one)),
                        new SlotTable.Range(4096, 12287, List.of()),
                        new SlotTable.Range(12288, 16383, List.of(one))),
                table.ranges(),
                "a node that is no member any more serves nothing");
    }

    @Test
    void aNodeIsRetiredUntilItIsStartedAgain() {
        peerTable.retires(PeerTable.number(ONE));
        peerTable.heard(ONE, heartbeat(ONE));
        assertTrue(peerTable.isRetired(PeerTable.number(ONE)));

        nowNs += 10_000 * MS;
        peerTable.heard(ONE, heartbeat(ONE));
        assertFalse(peerTable.isRetired(PeerTable.number(ONE)));
    }

    @Test
    void aMajorityIsHeardUntilTwoOfThreeMembersAreSilent() {
        assertTrue(peerTable.mayHearMajority(0, MAX_AGE_NS), "nothing is known of the group");
        peerTable.heard(ONE, heartbeat(ONE, led(0, 1, ONE, SELF, TWO)));
        nowNs += MAX_AGE_NS;
        peerTable.heard(SELF, heartbeat(SELF));
        assertTrue(peerTable.mayHearMajority(0, MAX_AGE_NS));
        nowNs += MS;
        assertFalse(peerTable.mayHearMajority(0, MAX_AGE_NS));
        peerTable.heard(THREE, heartbeat(THREE));
        assertFalse(peerTable.mayHearMajority(0, MAX_AGE_NS), "that node is no member");
        peerTable.heard(TWO, heartbeat(TWO));
        assertTrue(peerTable.mayHearMajority(0, MAX_AGE_NS));
    }

    @Test
    void theSenderOfARaftMessageIsKnownAndCountsAsRecentForAWhile() {
        peerTable.sentRaftMessage(ONE);
        nowNs += MAX_AGE_NS;
        peerTable.sentRaftMessage(TWO);
        assertEquals(Set.of(ONE, TWO), Set.copyOf(peerTable.recentRaftSenders(MAX_AGE_NS)));
        nowNs += MS;
        assertEquals(List.of(TWO), peerTable.recentRaftSenders(MAX_AGE_NS));
        assertEquals(ONE, peerTable.node(member(ONE)));
    }

    @Test
    void aNodeThatReturnsFromASilenceIsNotSteadyAtOnce() {
        Heartbeat loaded = new Heartbeat("cluster", member(ONE), List.of(), -1, List.of());
        peerTable.heard(ONE, loaded);
        assertEquals(List.of(member(ONE)), peerTable.steady(0, MAX_AGE_NS));
        nowNs += PeerTable.RECOVERY_NS + MS;
        peerTable.heard(ONE, loaded);
        assertEquals(List.of(member(ONE)), peerTable.ready(0, MAX_AGE_NS));
        assertEquals(List.of(), peerTable.steady(0, MAX_AGE_NS));
        nowNs += PeerTable.RECOVERY_NS;
        peerTable.heard(ONE, loaded);
        assertEquals(List.of(member(ONE)), peerTable.steady(0, MAX_AGE_NS));
    }

    @Test
    void aStuckNodeYieldsOnlyGroupsThatHaveAMajorityWithoutIt() {
        peerTable.heard(
                SELF, heartbeat(SELF, led(0, 1, SELF, ONE, TWO), led(1, 1, SELF, ONE, THREE), led(2, 1, SELF, ONE)));
        peerTable.heard(ONE, heartbeat(ONE, led(3, 1, ONE, SELF, TWO), led(4, 1, ONE)));

        assertEquals(0b01001, peerTable.groupsWithMajorityOf(Set.of(ONE, TWO)));
        assertEquals(0, peerTable.groupsWithMajorityOf(Set.of(ONE)));
    }

    @Test
    void oneHeartbeatTellsThatANodeRetiresAndWhomItHasRemoved() {
        long dead = PeerTable.number(TWO);
        peerTable.heard(
                ONE,
                heartbeat(ONE)
                        .with(NodeDetails.newBuilder()
                                .setRetiring(true)
                                .setPlacement(PlacementStatus.newBuilder().addRemoved(dead))
                                .build()));

        assertTrue(peerTable.isRetired(PeerTable.number(ONE)));
        assertTrue(peerTable.isRetired(dead));
    }
}
