package dev.rondo.raft.core;

/**
 * The rules that safety and stability rest on. A group keeps all of them. Only tests leave one out, to prove that its
 * absence would be noticed.
 */
enum Rule {
    /** A member votes for one candidate in a term (paper 5.2). */
    VOTE_ONCE,
    /** A member votes only for candidates whose log is at least as up-to-date as its own (paper 5.4.1). */
    VOTE_FOR_UP_TO_DATE_LOGS,
    /** A vote is on disk, so that a restart does not allow a second one (paper, figure 2). */
    STORE_VOTES,
    /** A candidate counts its own vote when it is on disk. */
    COUNT_OWN_VOTE_WHEN_STORED,
    /** What a member promises to others is on disk before the message leaves (paper 5). */
    PROMISE_WHEN_STORED,
    /** A leader counts itself for an entry when it has the entry on disk (thesis 10.2.1). */
    COUNT_OWN_ENTRIES_WHEN_STORED,
    /** A leader commits by counting only entries of its own term; these commit earlier ones (paper 5.4.2). */
    COMMIT_ENTRIES_OF_OWN_TERM,
    /** A follower appends entries only after the same entry that precedes them at the leader (paper 5.3). */
    CHECK_PREVIOUS_ENTRY,
    /** An entry of the leader replaces another one at its index, and all after that (paper 5.3). */
    REPLACE_CONFLICTING_ENTRIES,
    /** A late message with entries that the follower has does not remove those after them (paper 5.3). */
    KEEP_MATCHING_ENTRIES,
    /** A follower commits only entries that it knows to be equal to the leader's (paper 5.3). */
    COMMIT_MATCHING_ENTRIES,
    /** Answers of earlier terms do not count. The sender may have replaced entries since (paper 5.1). */
    IGNORE_EARLIER_TERMS,
    /** A read waits until a majority has confirmed the leader (thesis 6.4). */
    CONFIRM_READS,
    /** The confirming messages are sent after the read was made (thesis 6.4). */
    CONFIRM_IN_A_NEW_ROUND,
    /** A new leader does not know what is committed before it has committed an entry itself (thesis 6.4). */
    READ_AFTER_FIRST_COMMIT,
    /** A change of members begins when the last one is committed (thesis 4.1). */
    CHANGE_ONE_AT_A_TIME,
    /**
     * A leader changes members after it has committed an entry of its term. Otherwise two leaders could each have made
     * one change, and have majorities without a common member (Ongaro on the list raft-dev, July 2015).
     */
    CHANGE_AFTER_FIRST_COMMIT,
    /** If a change of members is removed from the log, the members before it are in force again (thesis 4.1). */
    ROLL_BACK_CHANGES,
    /** Learners do not count for a majority (thesis 4.2.1). */
    COUNT_ONLY_VOTERS,
    /** A leader that is not a voter any more stops leading when that is committed (thesis 4.2.2). */
    LEAVE_WHEN_REMOVED,
    /** A checkpoint does not remove entries after it that the follower has acknowledged (paper 7). */
    KEEP_ENTRIES_AFTER_SNAPSHOT,
    /**
     * A member ignores entries that contradict its checkpoint. It can have got a checkpoint that was committed in a
     * later term than its own. The leader of its term does not know yet that it was replaced.
     */
    KEEP_FETCHED_CHECKPOINTS,
    /** A removed or cut off member cannot unseat a leader that others hear from (thesis 4.2.3). */
    IGNORE_VOTE_REQUESTS_WHILE_LED,
    /** A member that cannot win does not begin a new term (thesis 9.6). */
    PRE_VOTE,
    /**
     * A voter with a newer log sends a pre-candidate what it lacks. Otherwise nobody could lead if this candidate is
     * the only member that reaches a majority.
     */
    HELP_CANDIDATES_THAT_ARE_BEHIND,
    /** A candidate takes over only logs that are more up-to-date than its own. So it loses no committed entry. */
    TAKE_OVER_ONLY_NEWER_LOGS,
    /** A candidate ignores a newer log that lacks a committed entry. The owner of such a log can never win. */
    KEEP_COMMITTED_ENTRIES,
    /**
     * A candidate begins a new term before it removes entries of its log. The leader of the present term may count on
     * them, since this member has acknowledged them.
     */
    REMOVE_ENTRIES_IN_A_NEW_TERM,
    /** A leader that does not hear from a majority stops leading, so that its clients can go elsewhere (thesis 6.2). */
    STEP_DOWN_WITHOUT_MAJORITY,
    /** A leader whose heartbeats arrive, but whose entries don't, stops leading. */
    GIVE_WAY_WHEN_BLOCKED,
    /** It stays if the others can't elect a leader that may do better. */
    GIVE_WAY_ONLY_TO_A_MAJORITY,
    /** It stays if its entries arrive and wait for the followers' disks. They would wait under any leader. */
    WAIT_FOR_BUSY_FOLLOWERS,
    /** A member whose entries did not arrive proves its links before it leads again. See {@link Probation}. */
    PROBE_BEFORE_LEADING_AGAIN,
    /** The vote of a member that may have lost received entries counts only if all voters agree. */
    DISTRUST_RECOVERING_VOTERS,
    /** A member has recovered when all entries that it may have lost are committed. */
    RECOVER_WHEN_COMMITTED,
    /** The answer to an earlier restart does not end a recovery. */
    RECOVER_EACH_RESTART,
    /**
     * Received entries count only while the members are committed. After a crash the members before could be in force
     * again, and only the crashed one among them may have had the entries.
     */
    COUNT_RECEIVED_WITH_COMMITTED_MEMBERS
}
