package dev.rondo.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Message.AppendRequest;
import dev.rondo.raft.core.Message.Appended;
import dev.rondo.raft.core.Message.HeartbeatAnswer;
import dev.rondo.raft.core.Message.NewerLog;
import dev.rondo.raft.core.Message.VoteRequest;
import java.util.List;
import java.util.function.Predicate;

/**
 * For each rule, a schedule in which its absence does harm. Terms are counted from 1, and each leader's first entry is
 * empty. "(2,1)" is the entry with index 2 and term 1.
 *
 * <p>The class is long because each rule needs a schedule of its own.
 */
final class RuleSchedules {
    private RuleSchedules() {}

    static void play(Rule rule, Schedule group) {
        switch (rule) {
            case VOTE_ONCE -> twoCandidatesInOneTerm(group);
            case VOTE_FOR_UP_TO_DATE_LOGS -> candidateWithoutACommittedEntry(group);
            case STORE_VOTES -> restartBetweenTwoCandidates(group);
            case COUNT_OWN_VOTE_WHEN_STORED -> onlyVoterForgetsItsTerm(group);
            case PROMISE_WHEN_STORED -> followerForgetsAnEntry(group);
            case COUNT_OWN_ENTRIES_WHEN_STORED -> leaderForgetsAnEntry(group);
            case COMMIT_ENTRIES_OF_OWN_TERM -> figure8(group);
            case CHECK_PREVIOUS_ENTRY -> entryAfterAnotherOne(group);
            case REPLACE_CONFLICTING_ENTRIES -> followerWithAnOldTail(group);
            case KEEP_MATCHING_ENTRIES -> lateCopyOfAnAppend(group);
            case COMMIT_MATCHING_ENTRIES -> heartbeatToAnOldTail(group);
            case IGNORE_EARLIER_TERMS -> lateAcknowledgement(group);
            case CONFIRM_READS -> readAtAnOldLeader(group);
            case CONFIRM_IN_A_NEW_ROUND -> readWithAnOldConfirmation(group);
            case READ_AFTER_FIRST_COMMIT -> readAtANewLeader(group);
            case CHANGE_ONE_AT_A_TIME -> twoNewVotersAtOnce(group);
            case CHANGE_AFTER_FIRST_COMMIT -> changesByTwoLeaders(group);
            case ROLL_BACK_CHANGES -> changeThatIsReplaced(group);
            case COUNT_ONLY_VOTERS -> entryOnlyOnLearners(group);
            case LEAVE_WHEN_REMOVED -> leaderRemovesItself(group);
            case KEEP_ENTRIES_AFTER_SNAPSHOT -> lateCheckpoint(group);
            case KEEP_FETCHED_CHECKPOINTS -> checkpointOfALaterTerm(group);
            case IGNORE_VOTE_REQUESTS_WHILE_LED -> removedMemberAsksForVotes(group);
            case PRE_VOTE -> cutOffMemberReturns(group);
            case HELP_CANDIDATES_THAT_ARE_BEHIND -> onlyBridgeIsBehind(group);
            case TAKE_OVER_ONLY_NEWER_LOGS -> lateHelp(group);
            case KEEP_COMMITTED_ENTRIES -> helpWithoutACommittedEntry(group);
            case REMOVE_ENTRIES_IN_A_NEW_TERM -> helpBetweenTwoMessagesOfALeader(group);
            case STEP_DOWN_WITHOUT_MAJORITY -> leaderAlone(group);
            case GIVE_WAY_WHEN_BLOCKED, PROBE_BEFORE_LEADING_AGAIN -> FlowTest.leaderLosesLargeMessages(group);
            case GIVE_WAY_ONLY_TO_A_MAJORITY -> FlowTest.allLoseLargeMessages(group);
            case WAIT_FOR_BUSY_FOLLOWERS -> FlowTest.allDisksStall(group);
            case DISTRUST_RECOVERING_VOTERS -> RecoverySchedules.quickRestartOfTheLeader(group);
            case RECOVER_WHEN_COMMITTED -> RecoverySchedules.heartbeatBeforeTheLostEntry(group);
            case RECOVER_EACH_RESTART -> RecoverySchedules.answerToAnEarlierRestart(group);
            case COUNT_RECEIVED_WITH_COMMITTED_MEMBERS -> RecoverySchedules.entryOnlyAtANewVoter(group);
        }
    }

    // ---- votes ----

    private static void twoCandidatesInOneTerm(Schedule group) {
        group.voters(1, 2, 3);
        group.timeout(1);
        group.timeout(2);
        group.lose(Schedule.entriesTo(3));
        group.run(1, 3);
        group.run(2, 3);
    }

    private static void candidateWithoutACommittedEntry(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2);
        group.propose(1);
        group.run(1, 2);
        group.elect(3, 2);
    }

    /** Members 2 and 3 leave one after the other. Member 5 does not know it. The three of them were a majority. */
    static void votesOfFormerMembers(Schedule group) {
        group.voters(1, 2, 3, 4, 5);
        group.elect(1, 2, 3, 4);
        group.member(1).wish(leader -> leader.remove(Schedule.id(2)));
        group.run(1, 3, 4);
        group.member(1).wish(leader -> leader.remove(Schedule.id(3)));
        group.run(1, 4);
        group.leave(2);
        group.leave(3);
        group.elect(5, 2, 3);
    }

    private static void restartBetweenTwoCandidates(Schedule group) {
        group.voters(1, 2, 3);
        group.timeout(1);
        group.timeout(2);
        group.lose(Schedule.entriesTo(3));
        group.run(1, 3);
        group.restart(3);
        group.run(2, 3);
    }

    private static void onlyVoterForgetsItsTerm(Schedule group) {
        group.group(List.of(1), List.of(2));
        group.stallDisk(1);
        group.elect(1, 2);
        group.propose(1);
        group.run(1, 2);
        group.restart(1);
        group.elect(1);
        group.propose(1);
    }

    // ---- the disk ----

    static void followerForgetsAnEntry(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.stallDisk(2);
        group.propose(1);
        group.run(1, 2);
        group.restart(2);
        group.elect(3, 2);
    }

    private static void leaderForgetsAnEntry(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.stallDisk(1);
        group.propose(1);
        group.run(1, 2);
        group.restart(1);
        group.elect(3, 1);
    }

    /** A follower votes for a leader that lacks an entry, because the follower lost it with its disk. */
    static void nodeReturnsWithoutDisk(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2);
        group.propose(1);
        group.run(1, 2);
        group.loseDisk(2);
        group.elect(3, 2);
    }

    /**
     * Member 1 has (2,1) to (4,1) on disk. It replaces them by (2,2) and makes a checkpoint there, but its disk hangs.
     */
    static void checkpointBeforeAnOldTail(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        for (int i = 0; i < 3; i++) {
            group.propose(1);
        }
        group.run(1);
        group.dropAll();
        group.elect(2, 3);
        group.propose(2);
        group.run(2, 3);
        group.dropAll();
        group.stallDisk(1);
        group.resend(2, 3);
        group.run(1, 2);
        group.member(1).checkpoint();
        group.restart(1);
    }

    // ---- the log ----

    /** Figure 8 of the paper, with member 1 as S1 and so on. */
    private static void figure8(Schedule group) {
        group.voters(1, 2, 3, 4, 5);
        group.elect(1, 2, 3, 4, 5);
        group.propose(1); // (a): (2,1) is on 1 and 2
        group.run(1, 2);
        group.dropAll();
        group.lose(Schedule.entriesTo(3, 4));
        group.elect(5, 3, 4); // (b): 5 has (2,2)
        group.dropAll();
        group.restart(5);
        group.restart(1);
        // (c): 1 leads again and sends (2,1) to 3. It has (3,3), which does not reach 3.
        group.lose(message -> message instanceof AppendRequest request
                && request.to().equals(Schedule.id(3))
                && request.previous().index() == 2
                && group.group(3).log().has(request.previous()));
        group.elect(1, 2, 3);
        group.dropAll();
        group.elect(5, 3, 4); // (d): 5 replaces (2,1)
    }

    /** Member 1 has (2,1) and (3,1). It gets an entry that follows (3,2). */
    private static void entryAfterAnotherOne(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.propose(1);
        group.propose(1);
        group.run(1);
        group.dropAll();
        group.elect(2, 3);
        group.propose(2);
        group.run(2, 3);
        group.dropAll();
        group.elect(3, 2);
        group.run(1, 2, 3);
    }

    /** Member 1 has (2,1), and acknowledges (2,2). */
    private static void followerWithAnOldTail(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.propose(1);
        group.run(1);
        group.dropAll();
        group.lose(Schedule.entriesTo(3));
        group.elect(2, 3);
        group.run(1, 2);
        group.elect(1, 3);
    }

    private static void lateCopyOfAnAppend(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.propose(1);
        group.run(1, 2);
        group.propose(1);
        group.run(1, 2);
        group.deliver(group.sent(appendOf(2)));
        group.run(2);
        group.elect(2, 3);
    }

    private static Predicate<Message> appendOf(long index) {
        return message -> message instanceof AppendRequest request
                && request.to().equals(Schedule.id(2))
                && request.previous().index() == index - 1;
    }

    /** Member 1 has (2,1), and hears that (2,2) is committed. */
    private static void heartbeatToAnOldTail(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.propose(1);
        group.run(1);
        group.dropAll();
        group.elect(2, 3);
        group.lose(Schedule.entriesTo(1));
        group.heartbeat(2, 1, 2, 3);
    }

    /** Member 2 has acknowledged (3,1), which was replaced later. Now (3,3) counts as acknowledged. */
    private static void lateAcknowledgement(Schedule group) {
        group.voters(1, 2, 3, 4, 5);
        group.elect(1, 2, 3, 4, 5);
        group.propose(1);
        group.propose(1);
        group.run(1, 2);
        group.dropAll();
        group.elect(3, 4, 5);
        group.run(1, 2, 3, 4, 5);
        group.lose(Schedule.entriesTo(2, 4, 5));
        group.elect(1, 2, 3, 4, 5);
        group.deliver(group.sent(message ->
                message instanceof Appended answer && answer.from().equals(Schedule.id(2)) && answer.index() == 3));
        group.elect(4, 2, 5);
    }

    // ---- reads ----

    private static void readAtAnOldLeader(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.elect(2, 3);
        group.propose(2);
        group.run(2, 3);
        group.member(1).read();
    }

    private static void readWithAnOldConfirmation(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.heartbeat(1, 1, 2, 3);
        group.elect(2, 3);
        group.propose(2);
        group.run(2, 3);
        group.member(1).read();
        group.deliver(group.sent(message -> message instanceof HeartbeatAnswer));
    }

    /** Member 2 does not know yet that (2,1) is committed. */
    private static void readAtANewLeader(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.propose(1);
        group.run(1, 2);
        group.lose(Schedule.entriesTo(3));
        group.elect(2, 3);
        group.member(2).read();
        group.run(2, 3);
    }

    // ---- members ----

    /** Members 1, 4 and 5 are a majority of five, and 2 and 3 one of three. */
    private static void twoNewVotersAtOnce(Schedule group) {
        group.voters(1, 2, 3);
        group.newcomer(4);
        group.newcomer(5);
        group.elect(1, 2, 3);
        for (int number : List.of(4, 5)) {
            group.member(1).wish(leader -> leader.addLearner(Schedule.id(number)));
            group.run(1, 2, 3, 4, 5);
        }
        for (int number : List.of(4, 5)) {
            group.member(1).wish(leader -> leader.promote(Schedule.id(number)));
        }
        group.run(1, 4, 5);
        group.elect(2, 3);
    }

    /** Member 1 makes 5 a voter, and member 2 removes 1. Then 1, 4 and 5 are a majority, and also 2 and 3. */
    private static void changesByTwoLeaders(Schedule group) {
        group.voters(1, 2, 3, 4);
        group.newcomer(5);
        group.elect(1, 2, 3, 4);
        group.member(1).wish(leader -> leader.addLearner(Schedule.id(5)));
        group.run(1, 2, 3, 4, 5);
        group.heartbeat(1, 1, 2, 3, 4, 5);
        group.member(1).wish(leader -> leader.promote(Schedule.id(5)));
        group.run(1, 5);
        group.dropAll();
        group.lose(Schedule.entriesTo(3, 4));
        group.elect(2, 3, 4);
        group.member(2).wish(leader -> leader.remove(Schedule.id(1)));
        group.lose(message -> false);
        group.resend(2, 3);
        group.dropAll();
        group.restart(1);
        group.elect(1, 4, 5);
    }

    private static void changeThatIsReplaced(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.member(1).wish(leader -> leader.addLearner(Schedule.id(4)));
        group.run(1);
        group.elect(2, 3);
        group.run(1, 2, 3);
    }

    private static void entryOnlyOnLearners(Schedule group) {
        group.group(List.of(1, 2, 3), List.of(4, 5));
        group.elect(1, 2, 3);
        group.propose(1);
        group.run(1, 4, 5);
        group.elect(2, 3);
    }

    private static void leaderRemovesItself(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.member(1).wish(leader -> leader.remove(Schedule.id(1)));
        group.run(1, 2, 3);
        assertFalse(group.member(1).isLeader(), "a removed member leads");
    }

    // ---- checkpoints ----

    /** Member 3 gets a checkpoint up to (3,1), which member 1 offered, after it has acknowledged (4,2). */
    private static void lateCheckpoint(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2);
        group.propose(1);
        group.propose(1);
        group.run(1, 2);
        group.member(1).checkpoint();
        group.run(1);
        group.member(1).cutLog(0);
        group.dropAll();
        group.resend(1, 2);
        group.run(1, 3);
        Snapshot offered = group.member(3).wanted;
        group.dropAll();
        group.restart(2); // and forgets what is committed
        group.elect(2, 3);
        if (offered != null) {
            group.member(3).fetched(offered);
        }
        group.run(3);
        group.dropAll();
        group.elect(3, 1);
    }

    /** Member 2 gets a checkpoint up to (2,1), which was committed in term 3. In term 2, leader 1 sends it (2,2). */
    private static void checkpointOfALaterTerm(Schedule group) {
        group.voters(1, 2, 3, 4, 5);
        group.elect(3, 1, 2, 4, 5);
        group.propose(3);
        group.run(3);
        group.dropAll();
        group.lose(Schedule.entriesTo(2, 4));
        group.elect(1, 2, 4);
        group.dropAll();
        group.lose(message -> false);
        group.restart(3);
        group.elect(3, 4, 5);
        group.member(2).fetched(group.group(3).snapshotAt(2));
        assertEquals(2, group.group(2).term());
        group.deliver(group.sent(appendOf(2).and(message -> message.term() == 2)));
        assertEquals(2, group.group(2).commitIndex());
    }

    // ---- stability ----

    /** The removal of 4 has not reached 2 and 3, so the log of 4 is as long as theirs. */
    private static void removedMemberAsksForVotes(Schedule group) {
        group.voters(1, 2, 3, 4);
        group.elect(1, 2, 3, 4);
        group.member(1).wish(leader -> leader.remove(Schedule.id(4)));
        group.tick(4, 2 * Schedule.OPTIONS.electionTicks());
        group.run(2, 3, 4);
        group.run(1, 2, 3, 4);
        group.assertLeads(1, 1);
    }

    private static void cutOffMemberReturns(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.tick(3, 10 * Schedule.OPTIONS.electionTicks());
        group.dropAll();
        group.heartbeat(1, 1, 2, 3);
        group.assertLeads(1, 1);
    }

    /** The leader dies. Member 3 lacks (2,1), which is committed, and the others reach only member 3. */
    private static void onlyBridgeIsBehind(Schedule group) {
        group.voters(1, 2, 3, 4, 5);
        group.elect(1, 2, 3, 4, 5);
        group.propose(1);
        group.run(1, 2, 4, 5);
        group.dropAll();
        group.member(1).crash(0);
        group.reachOnly(3);
        group.live(6 * Schedule.OPTIONS.electionTicks());
        assertTrue(group.member(3).isLeader(), "nobody leads");
    }

    /**
     * Leader 1 of term 3 has (2,1) and (3,3) on members 3 and 4, and only (2,1) on member 2. Member 5 has (2,2), which
     * is newer than the log of member 2.
     */
    private static void leaderWithHalfOfItsLogOnMember2(Schedule group) {
        group.voters(1, 2, 3, 4, 5);
        group.elect(1, 2, 3, 4, 5);
        group.propose(1);
        group.run(1);
        group.dropAll();
        group.lose(Schedule.entriesTo(3, 4));
        group.elect(5, 3, 4);
        group.dropAll();
        // Member 2 rejects the first entry of term 3, since it lacks the one before. It gets only that one.
        Predicate<Message> ofNewTerm = message -> message instanceof Message.AppendRequest request
                && request.entries().get(0).term() > 2;
        Predicate<Message> toMember2 = message -> message.to().equals(Schedule.id(2));
        group.lose(ofNewTerm.and(toMember2.negate().or(message -> group.count(ofNewTerm.and(toMember2)) > 1)));
        group.restart(1);
        group.elect(1, 2, 3, 4);
        group.dropAll();
        group.lose(message -> false);
        group.resend(1, 3, 4);
        group.dropAll();
        group.restart(5);
    }

    /** Member 2 loses (2,1) when it takes over the log of member 5. Then leader 1 says that this entry is committed. */
    private static void helpBetweenTwoMessagesOfALeader(Schedule group) {
        leaderWithHalfOfItsLogOnMember2(group);
        group.tick(2, 2 * Schedule.OPTIONS.electionTicks());
        group.run(2, 5);
        group.dropAll();
        group.heartbeat(1, 1, 2);
    }

    /** Here, leader 1 says so before. Then it dies, and the others reach only member 2. */
    private static void helpWithoutACommittedEntry(Schedule group) {
        leaderWithHalfOfItsLogOnMember2(group);
        group.heartbeat(1, 1, 2);
        group.dropAll();
        assertEquals(2, group.group(2).commitIndex());
        group.tick(2, 2 * Schedule.OPTIONS.electionTicks());
        group.run(2, 5);
        group.member(1).crash(0);
        group.reachOnly(2);
        group.live(6 * Schedule.OPTIONS.electionTicks());
        assertTrue(group.member(2).isLeader(), "nobody leads");
    }

    /** Member 2 has (2,1) and (3,1). It offers them to member 3, which has acknowledged (2,2) when they arrive. */
    private static void lateHelp(Schedule group) {
        group.voters(1, 2, 3, 4, 5);
        group.elect(2, 1, 3, 4, 5);
        group.propose(2);
        group.propose(2);
        group.run(2);
        group.dropAll();
        group.lose(Schedule.entriesTo(4, 5));
        group.elect(1, 4, 5);
        group.dropAll();
        for (int number : List.of(2, 3)) {
            group.deliver(group.sent(message -> message instanceof VoteRequest request
                    && request.term() == 2
                    && request.to().equals(Schedule.id(number))));
        }
        group.lose(message -> message instanceof NewerLog);
        group.tick(3, 2 * Schedule.OPTIONS.electionTicks());
        group.run(2, 3);
        group.dropAll();
        group.lose(message -> false);
        group.resend(1, 3, 4);
        group.tick(3, 2 * Schedule.OPTIONS.electionTicks());
        group.deliver(group.sent(message -> message instanceof NewerLog));
        group.dropAll();
        group.elect(2, 3, 5);
    }

    private static void leaderAlone(Schedule group) {
        group.voters(1, 2, 3);
        group.elect(1, 2, 3);
        group.tick(1, Schedule.OPTIONS.electionTicks());
        assertFalse(group.member(1).isLeader(), "leads without a majority");
        assertEquals(1, group.group(1).term());
    }
}
