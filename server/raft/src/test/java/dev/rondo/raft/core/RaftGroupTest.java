package dev.rondo.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** What a group does besides being safe. */
class RaftGroupTest {
    private static final int ELECTION = Schedule.OPTIONS.electionTicks();

    private final Schedule group = Schedule.intact();

    private void elect1Of3() {
        group.voters(1, 2, 3);
        assertTrue(group.elect(1, 2, 3));
    }

    @Test
    void membersElectALeaderByThemselves() {
        group.voters(1, 2, 3);
        group.tick(2, 2 * ELECTION);
        group.run(1, 2, 3);
        group.assertLeads(2, 1);
    }

    @Test
    void twoMembersThatTimeOutTogetherDoNotSplitTheVote() {
        group.voters(1, 2, 3);
        group.tick(1, 2 * ELECTION);
        group.tick(2, 2 * ELECTION);
        group.run(1, 2);
        group.assertLeads(2, 1);
    }

    @Test
    void aSingleVoterLeadsAndCommitsAlone() {
        group.voters(1);
        group.live(2 * ELECTION);
        group.assertLeads(1, 1);
        assertTrue(group.propose(1));
        group.run(1);
        assertEquals(2, group.committed());
    }

    @Test
    void aNewLeaderIsElectedWhenTheOldOneDies() {
        elect1Of3();
        group.member(1).crash(0);
        group.live(2 * ELECTION);
        assertTrue(group.propose(3));
        group.run(2, 3);
        assertEquals(3, group.committed());
    }

    /** Each member but one reaches only that one (the first scenario of the OmniPaxos paper). */
    @Test
    void aBridgeBetweenAllOthersBecomesTheLeader() {
        group.voters(1, 2, 3, 4, 5);
        group.elect(1, 2, 3, 4, 5);
        group.reachOnly(3);
        group.live(6 * ELECTION);
        assertTrue(group.member(3).isLeader());
        long committed = group.committed();
        group.propose(3);
        group.live(1);
        assertEquals(committed + 1, group.committed());
    }

    /** The second scenario of that paper. The others have replaced entries of member 3, and it lacks many. */
    @Test
    void aBridgeThatIsBehindTakesOverTheLogOfTheOthers() {
        group.voters(1, 2, 3, 4, 5);
        group.elect(3, 1, 2, 4, 5);
        for (int i = 0; i < 5; i++) {
            group.propose(3);
        }
        group.run(3);
        group.dropAll();
        group.elect(1, 2, 4, 5);
        for (int i = 0; i < 50; i++) {
            group.propose(1);
        }
        group.run(1, 2, 4, 5);
        group.dropAll();
        assertEquals(52, group.committed());
        group.member(1).crash(0);
        group.reachOnly(3);
        group.live(6 * ELECTION);
        assertTrue(group.member(3).isLeader());
        assertTrue(group.propose(3));
        group.live(1);
        assertEquals(54, group.committed());
    }

    @Test
    void aBridgeThatIsFarBehindGetsACheckpoint() {
        group.voters(1, 2, 3, 4, 5);
        group.elect(1, 2, 3, 4, 5);
        for (int i = 0; i < 10; i++) {
            group.propose(1);
        }
        group.run(1, 2, 4, 5);
        group.heartbeat(1, 1, 2, 4, 5);
        for (int number : List.of(1, 2, 4, 5)) {
            group.member(number).checkpoint();
            group.run(number);
            group.member(number).cutLog(0);
        }
        group.dropAll();
        group.member(1).crash(0);
        group.reachOnly(3);
        group.live(3 * ELECTION);
        Snapshot wanted = group.member(3).wanted;
        assertNotNull(wanted);
        group.member(3).fetched(wanted);
        group.live(3 * ELECTION);
        assertTrue(group.member(3).isLeader());
        assertEquals(12, group.committed());
    }

    /** The members have different logs. Then the links change, and one member reaches two others. */
    @Test
    void somebodyLeadsWhereverAMajorityIsConnected() {
        for (int seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            Schedule some = Schedule.intact().voters(1, 2, 3, 4, 5);
            for (int i = 0; i < 4; i++) {
                List<Integer> mixed = mixed(random);
                some.elect(mixed.get(0), mixed.get(1), mixed.get(2), mixed.get(3));
                for (int j = random.nextInt(4); j > 0; j--) {
                    some.propose(mixed.get(0));
                }
                some.run(mixed.get(0), mixed.get(1 + random.nextInt(4)), mixed.get(1 + random.nextInt(4)));
                some.dropAll();
            }
            some.lose(cuts(random));
            some.live(6 * ELECTION);
            long before = some.committed();
            for (int number = 1; number <= 5; number++) {
                some.propose(number);
            }
            some.live(1);
            assertTrue(some.committed() > before, "nobody leads with seed " + seed);
        }
    }

    private static List<Integer> mixed(Random random) {
        List<Integer> mixed = new ArrayList<>(List.of(1, 2, 3, 4, 5));
        Collections.shuffle(mixed, random);
        return mixed;
    }

    /** Cuts some links in both directions, but at least two links of one member work. */
    private static Predicate<Message> cuts(Random random) {
        Set<Set<MemberId>> working = new HashSet<>();
        List<Integer> mixed = mixed(random);
        int probability = random.nextInt(100);
        for (int i = 0; i < 5; i++) {
            for (int j = i + 1; j < 5; j++) {
                if (i == 0 && j <= 2 || random.nextInt(100) < probability) {
                    working.add(Set.of(Schedule.id(mixed.get(i)), Schedule.id(mixed.get(j))));
                }
            }
        }
        return message -> !working.contains(Set.of(message.from(), message.to()));
    }

    /** Members 1 and 3 reach only member 2, which still hears from the leader (the third scenario of that paper). */
    @Test
    void aChainKeepsItsLeader() {
        elect1Of3();
        List<MemberId> ends = List.of(Schedule.id(1), Schedule.id(3));
        group.lose(message -> ends.contains(message.from()) && ends.contains(message.to()));
        group.live(10 * ELECTION);
        group.assertLeads(1, 1);
        group.propose(1);
        group.live(1);
        assertEquals(2, group.committed());
    }

    @Test
    void aRejectionSkipsAWholeTerm() {
        elect1Of3();
        for (int i = 0; i < 50; i++) {
            group.propose(1);
        }
        group.run(1);
        group.dropAll();
        group.elect(2, 3);
        for (int i = 0; i < 50; i++) {
            group.propose(2);
        }
        group.run(2, 3);
        group.dropAll();
        group.elect(3, 2); // its first message to 1 has the end of the log
        group.run(1, 2, 3);
        assertEquals(group.group(3).log().last(), group.group(1).log().last());
        assertEquals(1, group.count(message -> message instanceof Message.AppendRejected));
    }

    @Test
    void aSilentFollowerGetsALimitedNumberOfMessages() {
        elect1Of3();
        group.run(1, 2, 3);
        long before = group.count(Schedule.entriesTo(3));
        for (int i = 0; i < 100; i++) {
            group.propose(1);
        }
        group.run(1, 2);
        assertEquals(Schedule.OPTIONS.maxMessagesInFlight(), group.count(Schedule.entriesTo(3)) - before);
        assertEquals(101, group.committed());
        group.run(1, 2, 3);
        assertEquals(101, group.group(3).log().lastIndex());
    }

    @Test
    void aLargeEntryGetsMoreTimeBeforeItIsSentAgain() {
        elect1Of3();
        group.run(1, 2, 3);
        long before = group.count(Schedule.entriesTo(3));
        assertTrue(group.member(1).propose(new byte[10 << 20]));
        for (int ticks = 1; ticks <= 4 * ELECTION; ticks++) {
            group.tick(1, 1);
            group.run(1, 2);
            assertEquals(ticks < 3 * ELECTION ? 1 : 2, group.count(Schedule.entriesTo(3)) - before);
        }
    }

    @Test
    void aReadIsConfirmedByOneRoundAndWritesNothing() {
        elect1Of3();
        assertTrue(group.member(1).read());
        assertEquals(1, group.member(1).waitingReads());
        group.run(1, 2);
        assertEquals(0, group.member(1).waitingReads());
        assertEquals(1, group.group(1).log().lastIndex());
    }

    @Test
    void onlyALeaderTakesWishes() {
        elect1Of3();
        assertFalse(group.propose(2));
        assertFalse(group.member(2).read());
        assertNull(group.member(2).<Position>wish(member -> member.addLearner(Schedule.id(4))));
        assertFalse(group.member(2).<Boolean>wish(member -> member.transferLeadership(Schedule.id(3))));
    }

    // ---- leadership transfer ----

    @Test
    void leadershipIsTransferredAfterTheSuccessorHasAllEntries() {
        elect1Of3();
        group.propose(1);
        assertTrue(group.member(1).<Boolean>wish(leader -> leader.transferLeadership(Schedule.id(3))));
        assertFalse(group.propose(1), "proposals wait for the new leader");
        group.run(1, 2, 3);
        group.assertLeads(3, 2);
        assertEquals(3, group.committed());
    }

    @Test
    void aLeaderGoesOnIfItsSuccessorDoesNotAnswer() {
        elect1Of3();
        group.member(1).wish(leader -> leader.transferLeadership(Schedule.id(3)));
        group.resend(1, 2);
        group.assertLeads(1, 1);
        assertTrue(group.propose(1));
    }

    // ---- members ----

    @Test
    void aNodeThatLostItsDiskIsReplacedByItsNextIncarnation() {
        elect1Of3();
        MemberId old = group.member(2).id;
        group.loseDisk(2);
        MemberId next = group.member(2).id;
        assertNotNull(group.member(1).<Position>wish(leader -> leader.addLearner(next)));
        group.run(1, 2, 3);
        assertNotNull(group.member(1).<Position>wish(leader -> leader.promote(next)));
        group.run(1, 2, 3);
        assertNotNull(group.member(1).<Position>wish(leader -> leader.remove(old)));
        group.run(1, 2, 3);
        assertEquals(
                new Members(List.of(Schedule.id(1), Schedule.id(3), next), List.of()),
                group.group(2).members());
        assertTrue(group.elect(2, 3));
    }

    /** As a voter it would raise the majority, which then may not exist. */
    @Test
    void aLearnerThatIsGoneIsNotPromoted() {
        elect1Of3();
        group.loseDisk(2);
        MemberId learner = group.member(2).id;
        group.member(1).wish(leader -> leader.addLearner(learner));
        group.run(1, 2, 3);
        assertTrue(group.group(1).hasCaughtUp(learner));
        group.member(2).crash(0);
        group.live(ELECTION);
        group.assertLeads(1, 1);
        assertNull(group.member(1).<Position>wish(leader -> leader.promote(learner)));
    }

    @Test
    void aMemberIsNeededUntilItsRemovalIsCommitted() {
        elect1Of3();
        List<MemberId> all = group.group(1).members().all();
        group.member(1).wish(leader -> leader.remove(Schedule.id(3)));
        assertEquals(
                List.of(Schedule.id(1), Schedule.id(2)),
                group.group(1).members().all());
        assertEquals(all, group.group(1).neededMembers());
        group.run(1, 2);
        assertEquals(group.group(1).members().all(), group.group(1).neededMembers());
    }

    @Test
    void theLastVoterStays() {
        group.voters(1);
        group.elect(1);
        assertNull(group.member(1).<Position>wish(leader -> leader.remove(Schedule.id(1))));
    }

    /** Member 1 alone has the entry that removes it. Without it, member 2 could not be elected either. */
    @Test
    void aRemovedMemberCanLeadUntilItsRemovalIsCommitted() {
        group.voters(1, 2);
        group.elect(1, 2);
        group.heartbeat(1, 1, 2);
        group.member(1).wish(leader -> leader.remove(Schedule.id(1)));
        group.run(1);
        group.dropAll();
        group.restart(1);
        group.live(6 * ELECTION);
        assertTrue(group.member(2).isLeader());
        assertEquals(List.of(Schedule.id(2)), group.group(2).members().voters());
    }

    // ---- checkpoints ----

    @Test
    void theNewestEntriesBeforeACheckpointCanStayInMemory() {
        elect1Of3();
        for (int i = 0; i < 9; i++) {
            group.propose(1);
        }
        group.run(1, 2, 3);
        RaftGroup leader = group.group(1);
        assertEquals(10, leader.committedAfter(0, Integer.MAX_VALUE).size());
        assertEquals(3, leader.committedAfter(7, Integer.MAX_VALUE).size());
        assertEquals(1, leader.committedAfter(7, 1).size());
        long entryBytes = leader.committedAfter(9, 1).get(0).sizeBytes();
        group.member(1).checkpoint();
        leader.cutLog(10, 3 * entryBytes);
        assertEquals(3 * (entryBytes + RaftLog.OBJECT_BYTES), leader.logBytes());
        assertEquals(7, leader.log().start().index());
        leader.cutLog(5, 0);
        assertEquals(7, leader.log().start().index());
    }

    @Test
    void aReadySuccessorHasAllEntries() {
        elect1Of3();
        group.run(1, 2, 3);
        assertNotNull(group.group(1).readySuccessor());
        group.propose(1);
        assertNull(group.group(1).readySuccessor());
        group.run(1, 3);
        assertEquals(Schedule.id(3), group.group(1).readySuccessor());
    }

    @Test
    void aFollowerThatIsFarBehindGetsACheckpoint() {
        elect1Of3();
        for (int i = 0; i < 10; i++) {
            group.propose(1);
        }
        group.run(1, 2);
        group.member(1).checkpoint();
        group.run(1);
        group.member(1).cutLog(0);
        group.dropAll();
        group.resend(1, 2);
        group.run(1, 2, 3);
        Snapshot wanted = group.member(3).wanted;
        assertNotNull(wanted);
        assertEquals(11, wanted.index());
        group.member(3).fetched(wanted);
        group.propose(1);
        group.run(1, 2, 3);
        group.heartbeat(1, 1, 2, 3);
        assertEquals(12, group.member(3).appliedIndex());
        group.restart(3);
        assertEquals(12, group.group(3).log().lastIndex());
    }

    @Test
    void aNewMemberKnowsHowMuchIsCommittedBeforeItHasAnyEntry() {
        Schedule joining = Schedule.intact().voters(1);
        joining.elect(1);
        joining.propose(1);
        joining.run(1);
        joining.newcomer(2);
        joining.lose(Message.Appended.class::isInstance);
        joining.member(1).wish(leader -> leader.addLearner(Schedule.id(2)));
        joining.run(1, 2);
        assertEquals(0, joining.group(2).lastIndex());
        assertEquals(2, joining.group(2).knownLastIndex());
    }
}
