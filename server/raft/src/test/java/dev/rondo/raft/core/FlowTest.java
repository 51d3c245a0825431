package dev.rondo.raft.core;

import static dev.rondo.raft.core.Schedule.OPTIONS;
import static dev.rondo.raft.core.Schedule.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Heartbeats pass, but entries don't, or take long. {@link RaftRulesTest} plays the static schedules. */
class FlowTest {
    private static final byte[] LARGE = new byte[2000];
    private static final Predicate<Message> IS_LARGE = message -> message.sizeBytes() > 1400;
    private static final Predicate<Message> IS_LARGE_FROM_3 =
            IS_LARGE.and(message -> message.from().equals(id(3)));
    private static final int FAILOVER_TICKS = OPTIONS.blockedTicks() + 4 * OPTIONS.electionTicks();
    private static final int LONG_TICKS = 5 * FAILOVER_TICKS;

    /** Member 3 has the shortest election timeout, so it wins whenever it may. */
    private static Schedule ledBy3(Schedule group) {
        group.voters(1, 2, 3).elect(3, 1, 2);
        return group;
    }

    private static int leader(Schedule group) {
        return IntStream.of(1, 2, 3)
                .filter(number -> group.member(number).isLeader())
                .findAny()
                .orElseThrow(() -> new AssertionError("nobody leads"));
    }

    static void leaderLosesLargeMessages(Schedule group) {
        ledBy3(group).lose(IS_LARGE_FROM_3);
        group.member(3).propose(LARGE);
        for (int i = 0; i < FAILOVER_TICKS; i++) {
            group.propose(3); // small entries overtake the large one
            group.live(1);
            assertFalse(group.group(2).hasCaughtUp(id(3)));
        }
        group.assertLeads(2, 2);
        group.member(2).propose(LARGE);
        group.live(LONG_TICKS);
        group.assertLeads(2, 2);
        assertEquals(group.group(2).lastIndex(), group.group(3).commitIndex());
        assertFalse(group.group(2).hasCaughtUp(id(3)), "it must not get the leadership back");

        group.lose(message -> false);
        group.live(2 * OPTIONS.electionTicks());
        assertTrue(group.group(2).hasCaughtUp(id(3)));
    }

    /** Each member tries once. */
    static void allLoseLargeMessages(Schedule group) {
        ledBy3(group).lose(IS_LARGE);
        for (int i = 0; i < 5; i++) {
            group.member(leader(group)).propose(LARGE);
            group.live(FAILOVER_TICKS);
        }
        group.assertLeads(1, 3);
        assertEquals(Flow.BLOCKED, group.group(2).flow());

        group.lose(message -> false);
        group.live(FAILOVER_TICKS);
        assertEquals(group.group(leader(group)).lastIndex(), group.group(2).commitIndex());
        assertEquals(Flow.MOVING, group.group(2).flow());
    }

    static void allDisksStall(Schedule group) {
        ledBy3(group);
        List.of(1, 2, 3).forEach(group::stallDisk);
        group.member(3).propose(LARGE);
        group.live(LONG_TICKS);
        group.assertLeads(3, 1);
        assertFalse(group.group(3).hasCaughtUp(id(1)));
    }

    @Test
    void anEntryMayTakeAnyTimeWhileBytesAdvance() {
        Schedule group = ledBy3(Schedule.intact());
        group.lose(IS_LARGE);
        group.member(3).propose(LARGE);
        for (int i = 0; i < 50; i++) {
            group.group(3).sendingTo(1);
            group.live(OPTIONS.electionTicks());
        }
        group.assertLeads(3, 1);
        assertEquals(Flow.MOVING, group.group(3).flow());
    }

    @Test
    void aFollowerWithoutRoomCostsNoElection() {
        Schedule group = ledBy3(Schedule.intact());
        group.lose(Schedule.entriesTo(1, 2));
        group.group(1).intake(Intake.BUSY);
        group.propose(3);
        group.live(LONG_TICKS);
        group.assertLeads(3, 1);
    }

    @Test
    void aPausedFollowerDoesNotHideThatTheOtherGetsNothing() {
        Schedule group = ledBy3(Schedule.intact());
        group.lose(Schedule.entriesTo(1).or(IS_LARGE_FROM_3));
        group.group(1).intake(Intake.PAUSED);
        group.member(3).propose(LARGE);
        for (int i = 0; i < FAILOVER_TICKS; i++) {
            group.group(3).sendingTo(1);
            group.live(1);
        }
        assertFalse(group.member(3).isLeader());
    }

    @Test
    void aNewLeaderSoonKnowsThatAFollowerIsBehind() {
        Schedule group = Schedule.intact();
        group.lose(Schedule.entriesTo(1));
        ledBy3(group).live(OPTIONS.stalledTicks());
        assertOnlyMember2IsInSync(group);
    }

    private static void assertOnlyMember2IsInSync(Schedule group) {
        List<FollowerStatus> followers = group.group(3).followers();
        assertEquals(
                List.of(false, true),
                followers.stream().map(FollowerStatus::isInSync).toList());
    }

    @Test
    void oneBlockedFollowerIsOutOfSyncAndCostsNoElection() {
        Schedule group = ledBy3(Schedule.intact());
        group.lose(Schedule.entriesTo(1));
        group.propose(3);
        group.live(OPTIONS.maxLagTicks());
        group.assertLeads(3, 1);
        assertOnlyMember2IsInSync(group);
    }

    @Test
    void aFollowerThatAdvancesTooSlowlyIsOutOfSync() {
        Schedule group = ledBy3(Schedule.intact());
        Queue<Message> answers = new ArrayDeque<>();
        group.lose(
                message -> message instanceof Message.Appended && message.from().equals(id(1)) && answers.add(message));
        for (int i = 0; i < 2 * OPTIONS.maxLagTicks(); i++) {
            group.propose(3);
            group.live(1);
            if (i % 4 == 0) {
                group.deliver(answers.remove());
            }
        }
        assertFalse(group.group(3).hasCaughtUp(id(1)));
        assertTrue(group.group(3).hasCaughtUp(id(2)));
    }

    @Test
    void anEntryThatHoldsUpTheHeartbeatsBehindItCausesAProbationToo() {
        Schedule group = ledBy3(Schedule.intact());
        group.lose(message -> message.from().equals(id(3)));
        group.member(3).propose(LARGE);
        group.live(3 * OPTIONS.electionTicks());
        group.lose(IS_LARGE_FROM_3);
        group.live(LONG_TICKS);
        assertFalse(group.group(leader(group)).hasCaughtUp(id(3)));
    }

    /** Until then, the node says that it is not ready, although it serves. The cuts end at all times between probes. */
    @Test
    void aProbationEndsAsSoonAsACutHasHealed() {
        for (int furtherTicks = 0; furtherTicks < OPTIONS.electionTicks(); furtherTicks++) {
            Schedule group = ledBy3(Schedule.intact());
            group.lose(message -> message.from().equals(id(3)) || message.to().equals(id(3)));
            group.member(3).propose(LARGE);
            group.live(FAILOVER_TICKS + furtherTicks);
            assertTrue(group.group(3).isOnProbation());

            group.lose(message -> false);
            group.live(OPTIONS.heartbeatTicks() + 2);

            assertFalse(group.group(3).isOnProbation(), "after " + furtherTicks + " further ticks");
        }
    }

    @Test
    void aMemberOnProbationLeadsIfNobodyElseCan() {
        Schedule group = ledBy3(Schedule.intact());
        group.lose(IS_LARGE_FROM_3);
        group.member(3).propose(LARGE);
        group.live(FAILOVER_TICKS);
        group.member(2).crash(0);
        group.lose(IS_LARGE_FROM_3.or(message ->
                message instanceof Message.VoteRequest && message.from().equals(id(1))));
        group.live(LONG_TICKS);
        group.assertLeads(3, 3);
    }
}
