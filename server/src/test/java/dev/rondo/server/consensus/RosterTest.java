package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.SlotTable;
import dev.rondo.server.raft.MemberId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RosterTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_AGE_NS = 1000 * MS;
    private static final NodeId SELF = new NodeId("5".repeat(40));
    private static final NodeId ONE = new NodeId("f".repeat(40)); // its number is negative
    private static final NodeId TWO = new NodeId("2".repeat(40));
    private static final NodeId THREE = new NodeId("3".repeat(40));

    private long nowNs = -500;
    private final Roster roster = new Roster(SELF, () -> nowNs);

    private static MemberId member(NodeId node) {
        return new MemberId(Roster.number(node), 1);
    }

    private static News news(NodeId from, News.Led... led) {
        return new News("cluster", member(from), List.of(), 0, List.of(led));
    }

    private static News.Led led(int group, long term, NodeId leader, NodeId... others) {
        return new News.Led(
                group,
                term,
                Roster.number(leader),
                0,
                Stream.of(others).map(Roster::number).toList());
    }

    @Test
    void nodesAreKnownByTheirNumbers() {
        assertEquals(-1, Roster.number(ONE));
        assertEquals(0x2222222222222222L, Roster.number(TWO));
        assertNull(roster.node(member(TWO)));
        roster.heard(TWO, news(TWO));
        assertEquals(TWO, roster.node(member(TWO)));
        assertEquals(TWO, roster.node(new MemberId(Roster.number(TWO), 99)), "whatever happened to its disk");
    }

    @Test
    void aNodeWasHeardWhenItsNewsCameOrWhenAnotherOneHeardIt() {
        long beganNs = nowNs;
        assertFalse(roster.wasHeardAfter(ONE, beganNs));
        nowNs += 10 * MS;
        List<News.Seen> seen = List.of(new News.Seen(Roster.number(TWO), 5), new News.Seen(Roster.number(THREE), 15));
        roster.heard(
                ONE, new News("cluster", member(ONE), List.of(), 0, news(ONE).departures(), List.of(), seen));
        assertTrue(roster.wasHeardAfter(ONE, beganNs));
        assertFalse(roster.wasHeardAfter(ONE, nowNs));
        assertTrue(roster.wasHeardAfter(TWO, beganNs));
        assertFalse(roster.wasHeardAfter(THREE, beganNs));
    }

    @Test
    void oldNewsDoNotCount() {
        News first = news(ONE);
        roster.heard(ONE, first);
        roster.heard(THREE, new News("", null, List.of(), 0, List.of()));
        nowNs += MAX_AGE_NS;
        roster.heard(TWO, news(TWO));
        assertEquals(first, roster.newsOf(ONE, MAX_AGE_NS));
        assertEquals(2, roster.present(MAX_AGE_NS).size(), "a node without an identity is not present");
        nowNs++;
        assertNull(roster.newsOf(ONE, MAX_AGE_NS));
        assertEquals(List.of(member(TWO)), roster.present(MAX_AGE_NS));
    }

    @Test
    void theLeaderOfTheLatestTermCounts() {
        roster.heard(ONE, news(ONE, led(0, 5, ONE, TWO)));
        roster.heard(TWO, news(TWO, led(0, 7, TWO, ONE, THREE)));
        roster.heard(ONE, news(ONE, led(0, 5, ONE, TWO)));
        assertEquals(List.of(TWO, ONE), roster.groups(MAX_AGE_NS).get(0), "the third node was never heard");
        roster.heard(THREE, news(THREE));
        assertEquals(List.of(TWO, ONE, THREE), roster.groups(MAX_AGE_NS).get(0));
        nowNs++;
        roster.heard(TWO, news(TWO, led(0, 7, TWO, ONE)));
        assertEquals(List.of(TWO, ONE), roster.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), roster.groups(MAX_AGE_NS).get(1));
    }

    @Test
    void aSilentLeaderDoesNotCount() {
        roster.heard(ONE, news(ONE, led(0, 5, ONE, TWO)));
        nowNs += MAX_AGE_NS + 1;
        roster.heard(TWO, news(TWO));
        assertEquals(List.of(), roster.groups(MAX_AGE_NS).get(0));
    }

    @Test
    void onlyNodesWithTheStateOfAGroupAreReadyForIt() {
        roster.heard(ONE, new News("cluster", member(ONE), List.of(), 1L << 63, List.of()));
        roster.heard(TWO, new News("cluster", member(TWO), List.of(), 1L << 5, List.of()));
        roster.heard(THREE, new News("", null, List.of(), -1, List.of()));
        assertEquals(List.of(member(TWO)), roster.ready(5, MAX_AGE_NS));
        assertEquals(List.of(member(ONE)), roster.ready(63, MAX_AGE_NS));
        assertEquals(List.of(), roster.ready(6, MAX_AGE_NS));
        nowNs += MAX_AGE_NS + 1;
        assertEquals(List.of(), roster.ready(5, MAX_AGE_NS));
    }

    @Test
    void aNodeThatHasLeftAGroupIsAnotherMemberThere() {
        List<Integer> departures = new ArrayList<>(Collections.nCopies(SlotGroups.GROUPS, 0));
        departures.set(5, 2);
        roster.heard(ONE, new News("cluster", member(ONE), List.of(), -1, departures, List.of(), List.of()));
        assertEquals(List.of(member(ONE)), roster.candidates(4, MAX_AGE_NS));
        assertEquals(List.of(member(ONE).after(2)), roster.candidates(5, MAX_AGE_NS));
        assertEquals(List.of(member(ONE).after(2)), roster.ready(5, MAX_AGE_NS));
    }

    // ---- leaders that this node can't hear ----

    private void tell(Roster from, NodeId sender, Roster to) {
        to.heard(sender, news(sender, from.heardOf(MAX_AGE_NS).toArray(News.Led[]::new)));
    }

    @Test
    void aNodeTellsOfLeadersThatOthersCannotHear() {
        Roster between = new Roster(TWO, () -> nowNs);
        between.heard(ONE, news(ONE, led(0, 5, ONE, TWO, SELF)));
        between.heard(TWO, news(TWO, led(1, 5, TWO)));
        tell(between, TWO, roster);
        assertEquals(List.of(), roster.groups(MAX_AGE_NS).get(0), "its address is not known yet");
        roster.met(ONE);
        roster.met(SELF);
        assertEquals(List.of(ONE, TWO, SELF), roster.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), roster.groups(MAX_AGE_NS).get(1), "each leader tells of itself");
        assertEquals(List.of(member(TWO)), roster.present(MAX_AGE_NS), "only those that were heard themselves");

        between.heard(THREE, news(THREE, led(0, 6, THREE)));
        roster.met(THREE);
        tell(between, TWO, roster);
        assertEquals(List.of(THREE), roster.groups(MAX_AGE_NS).get(0));
    }

    /** Otherwise two nodes could remind each other of a dead leader for ever. */
    @Test
    void hearsayDoesNotMakeALeaderYounger() {
        Roster other = new Roster(TWO, () -> nowNs);
        roster.met(ONE);
        other.met(ONE);
        roster.heard(ONE, news(ONE, led(0, 5, ONE)));
        for (int i = 0; i < 9; i++) {
            tell(roster, SELF, other);
            nowNs += 100 * MS - 1;
            tell(other, TWO, roster);
            assertEquals(List.of(ONE), roster.groups(MAX_AGE_NS).get(0));
        }
        nowNs += 100 * MS + 10;
        tell(roster, SELF, other);
        tell(other, TWO, roster);
        assertEquals(List.of(), roster.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), other.groups(MAX_AGE_NS).get(0));
        assertEquals(List.of(), roster.heardOf(MAX_AGE_NS));
    }

    @Test
    void aNodeDoesNotRepeatWhatOthersSayOfIt() {
        roster.heard(TWO, news(TWO, led(0, 5, SELF), led(1, 5, THREE)));
        assertEquals(
                List.of(1),
                roster.heardOf(MAX_AGE_NS).stream().map(News.Led::group).toList());
    }

    // ---- the nodes that count ----

    private void tellWhomItHasSeen(Roster from, NodeId sender, Roster to) {
        List<Integer> departures = Collections.nCopies(SlotGroups.GROUPS, 0);
        to.heard(sender, new News("", member(sender), List.of(), 0, departures, List.of(), from.seen(2 * MAX_AGE_NS)));
    }

    private static Set<Long> numbers(NodeId... nodes) {
        return Stream.of(nodes).map(Roster::number).collect(Collectors.toSet());
    }

    /** With another set of nodes than the others, it would move their groups, and they would move them back. */
    @Test
    void aNodeThatStartsLaterCountsTheSameNodesAsTheOthers() {
        Roster other = new Roster(TWO, () -> nowNs);
        other.heard(THREE, news(THREE));
        nowNs += MAX_AGE_NS / 2;
        Roster restarted = new Roster(SELF, () -> nowNs);
        restarted.heard(SELF, news(SELF));
        tellWhomItHasSeen(other, TWO, restarted);
        assertEquals(numbers(SELF, TWO, THREE), restarted.counted(MAX_AGE_NS), "the dead node may return");

        nowNs += MAX_AGE_NS / 2 + 1;
        tellWhomItHasSeen(other, TWO, restarted);
        restarted.heard(SELF, news(SELF));
        restarted.heard(TWO, news(TWO, led(0, 5, TWO, THREE)));
        assertEquals(Set.of(), other.counted(MAX_AGE_NS));
        assertEquals(
                numbers(SELF, TWO), restarted.counted(MAX_AGE_NS), "it is replaced, though a group still names it");
    }

    @Test
    void afterAnOutageTheMembersOfTheGroupsCountBeforeTheyAreThere() {
        roster.heard(SELF, news(SELF, led(0, 5, SELF, ONE)));
        roster.heard(TWO, news(TWO, led(1, 5, TWO, THREE)));
        assertEquals(numbers(SELF, ONE, TWO, THREE), roster.counted(MAX_AGE_NS));
        nowNs += MAX_AGE_NS + 1;
        roster.heard(SELF, news(SELF, led(0, 5, SELF, ONE)));
        assertEquals(numbers(SELF), roster.counted(MAX_AGE_NS), "they had enough time");
    }

    @Test
    void nodesDoNotRemindEachOtherOfADeadOne() {
        Roster other = new Roster(TWO, () -> nowNs);
        other.heard(THREE, news(THREE));
        tellWhomItHasSeen(other, TWO, roster);
        assertEquals(List.of(new News.Seen(Roster.number(TWO), 1)), roster.seen(MAX_AGE_NS));
    }

    @Test
    void newsThatHasWaitedDuringAPauseDoesNotReviveADeadNode() {
        List<News.Seen> seen = List.of(new News.Seen(Roster.number(THREE), 1));
        News news = new News("cluster", member(TWO), List.of(), 0, news(TWO).departures(), List.of(), seen);
        roster.heard(TWO, news);
        nowNs += 5 * MAX_AGE_NS;
        roster.heard(TWO, news);
        roster.heard(TWO, news);
        assertEquals(numbers(TWO), roster.counted(MAX_AGE_NS));
        assertEquals(numbers(TWO, THREE), roster.counted(6 * MAX_AGE_NS), "the news is only taken for older");
        assertTrue(roster.wasHeardAfter(THREE, nowNs - MAX_AGE_NS), "requests may wait for an election");

        nowNs += Roster.RECOVERY_NS;
        roster.heard(TWO, news);
        assertEquals(numbers(TWO, THREE), roster.counted(MAX_AGE_NS), "this news is fresh");
    }

    @Test
    void aNodeWithoutAnIdentityDoesNotCount() {
        roster.heard(ONE, new News("", null, List.of(), 0, List.of()));
        assertEquals(Set.of(), roster.counted(MAX_AGE_NS));
        assertEquals(List.of(), roster.seen(MAX_AGE_NS));
    }

    @Test
    void allGroupsAreLedOnceTheLastLeaderIsHeard() {
        News.Led[] led = IntStream.range(0, SlotGroups.GROUPS)
                .mapToObj(group -> led(group, 5, ONE))
                .toArray(News.Led[]::new);
        roster.heard(ONE, news(ONE, Arrays.copyOf(led, led.length - 1)));
        assertFalse(roster.areAllLed(MAX_AGE_NS));
        roster.heard(ONE, news(ONE, led));
        assertTrue(roster.areAllLed(MAX_AGE_NS));
        nowNs += MAX_AGE_NS + 1;
        assertFalse(roster.areAllLed(MAX_AGE_NS));
    }

    // ---- the table ----

    @Test
    void leadersAreThePrimariesOfTheTable() {
        Member one = new Member(ONE, 1, "127.0.0.1", 7001, 17001, "", 100);
        Member two = new Member(TWO, 1, "127.0.0.1", 7002, 17002, "", 100);
        List<List<NodeId>> groups = List.of(List.of(TWO, THREE, ONE), List.of(), List.of(THREE, ONE), List.of(ONE));
        SlotTable table = Roster.table(9, List.of(one, two), groups);
        assertEquals(9, table.epoch());
        assertEquals(
                List.of(
                        new SlotTable.Range(0, 255, List.of(two, one)),
                        new SlotTable.Range(256, 767, List.of()),
                        new SlotTable.Range(768, 1023, List.of(one)),
                        new SlotTable.Range(1024, 16383, List.of())),
                table.ranges(),
                "a node that is no member any more serves nothing");
    }

    @Test
    void aNodeThatRetiresCountsOnlyWhileTooFewOthersDo() {
        Stream.of(SELF, ONE, TWO).forEach(node -> roster.heard(node, news(node)));
        roster.retires(ONE);
        assertEquals(numbers(SELF, ONE, TWO), roster.counted(MAX_AGE_NS));
        roster.heard(THREE, news(THREE));
        assertEquals(numbers(SELF, TWO, THREE), roster.counted(MAX_AGE_NS));

        nowNs += 10_000 * MS;
        Stream.of(SELF, ONE, TWO, THREE).forEach(node -> roster.heard(node, news(node)));
        assertEquals(numbers(SELF, ONE, TWO, THREE), roster.counted(MAX_AGE_NS), "it was started again");
    }

    @Test
    void aMajorityIsHeardUntilTwoOfThreeMembersAreSilent() {
        assertTrue(roster.mayHearMajority(0, MAX_AGE_NS), "nothing is known of the group");
        roster.heard(ONE, news(ONE, led(0, 1, ONE, SELF, TWO)));
        nowNs += MAX_AGE_NS;
        roster.heard(SELF, news(SELF));
        assertTrue(roster.mayHearMajority(0, MAX_AGE_NS));
        nowNs += MS;
        assertFalse(roster.mayHearMajority(0, MAX_AGE_NS));
        roster.heard(THREE, news(THREE));
        assertFalse(roster.mayHearMajority(0, MAX_AGE_NS), "that node is no member");
        roster.heard(TWO, news(TWO));
        assertTrue(roster.mayHearMajority(0, MAX_AGE_NS));
    }

    @Test
    void theSenderOfARaftMessageIsKnownAndCountsAsRecentForAWhile() {
        roster.sentRaftMessage(ONE);
        nowNs += MAX_AGE_NS;
        roster.sentRaftMessage(TWO);
        assertEquals(Set.of(ONE, TWO), Set.copyOf(roster.recentRaftSenders(MAX_AGE_NS)));
        nowNs += MS;
        assertEquals(List.of(TWO), roster.recentRaftSenders(MAX_AGE_NS));
        assertEquals(ONE, roster.node(member(ONE)));
    }

    @Test
    void aNodeThatReturnsFromASilenceIsNotSteadyAtOnce() {
        News loaded = new News("cluster", member(ONE), List.of(), -1, List.of());
        roster.heard(ONE, loaded);
        assertEquals(List.of(member(ONE)), roster.steady(0, MAX_AGE_NS));
        nowNs += Roster.RECOVERY_NS + MS;
        roster.heard(ONE, loaded);
        assertEquals(List.of(member(ONE)), roster.ready(0, MAX_AGE_NS));
        assertEquals(List.of(), roster.steady(0, MAX_AGE_NS));
        nowNs += Roster.RECOVERY_NS;
        roster.heard(ONE, loaded);
        assertEquals(List.of(member(ONE)), roster.steady(0, MAX_AGE_NS));
    }

    @Test
    void aStuckNodeYieldsOnlyGroupsThatHaveAMajorityWithoutIt() {
        roster.heard(SELF, news(SELF, led(0, 1, SELF, ONE, TWO), led(1, 1, SELF, ONE, THREE), led(2, 1, SELF, ONE)));
        roster.heard(ONE, news(ONE, led(3, 1, ONE, SELF, TWO), led(4, 1, ONE)));

        assertEquals(0b01001, roster.groupsWithMajorityOf(Set.of(ONE, TWO)));
        assertEquals(0, roster.groupsWithMajorityOf(Set.of(ONE)));
    }
}
