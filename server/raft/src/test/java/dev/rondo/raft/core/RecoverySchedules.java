package dev.rondo.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

/** The {@link RuleSchedules} of groups that acknowledge entries before they have synced them. */
final class RecoverySchedules {
    private RecoverySchedules() {}

    static void quickRestartOfTheLeader(Schedule group) {
        group.acknowledgingInMemory().voters(1, 2, 3).elect(1, 2, 3);
        loseReceivedEntryAt(1, group);
        group.elect(3, 1);
        assertRecovers(group);
    }

    static void heartbeatBeforeTheLostEntry(Schedule group) {
        group.acknowledgingInMemory().voters(1, 2, 3).elect(1, 2, 3);
        loseReceivedEntryAt(2, group);
        group.heartbeat(1, 1, 2);
        group.elect(3, 2);
        assertRecovers(group);
    }

    static void answerToAnEarlierRestart(Schedule group) {
        group.acknowledgingInMemory().voters(1, 2, 3).elect(1, 2, 3);
        group.restart(2);
        group.heartbeat(1, 1, 2, 3);
        loseReceivedEntryAt(2, group);
        group.deliver(group.sent(Message.Recovered.class::isInstance));
        group.elect(3, 2);
        assertRecovers(group);
    }

    /** The leader forgets that member 3 has become a voter. So members 1 and 2 seem to be all voters. */
    static void entryOnlyAtANewVoter(Schedule group) {
        group.acknowledgingInMemory().group(List.of(1, 2), List.of(3)).elect(1, 2, 3);
        group.stallDisk(1);
        group.member(1).wish(leader -> leader.promote(Schedule.id(3)));
        group.propose(1);
        group.run(1, 3);
        group.dropAll();
        group.restart(1);
        assertTrue(group.elect(2, 1));
    }

    /** Members 1 and 2 receive entry 2, and one of them restarts without it. */
    private static void loseReceivedEntryAt(int member, Schedule group) {
        group.stallDisk(member);
        group.propose(1);
        group.run(1, 2);
        assertEquals(2, group.group(1).receivedIndex());
        group.dropAll();
        group.restart(member);
    }

    private static void assertRecovers(Schedule group) {
        group.live(10 * Schedule.OPTIONS.electionTicks());
        assertTrue(group.committed() >= 2);
        assertTrue(!group.group(1).isRecovering() && !group.group(2).isRecovering());
    }
}
