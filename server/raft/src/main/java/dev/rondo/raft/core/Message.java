package dev.rondo.raft.core;

import java.util.List;

/**
 * A message between two members. Each carries its sender's term. Messages may be lost, doubled, delayed and reordered.
 */
public sealed interface Message {

    /** The network may carry messages above this size on a path of their own, where smaller ones overtake them. */
    int LARGE_BYTES = 56 * 1024;
    /** Counted for a message besides its entries. */
    long OVERHEAD_BYTES = 64;

    MemberId from();

    MemberId to();

    long term();

    /** A message that only a leader has a use for, apart from its term. */
    sealed interface ToLeader extends Message {}

    /** Why a member asks for votes. */
    enum Ballot {
        /** To learn whether it would win an election in the next term (thesis 9.6). */
        PRE_VOTE,
        /** To win the election of the term. */
        VOTE,
        /** The same, on the leader's wish. Members vote although they still hear from the leader (thesis 4.2.3). */
        TRANSFER
    }

    /**
     * Asks for a vote.
     *
     * @param last the end of the candidate's log
     */
    record VoteRequest(MemberId from, MemberId to, long term, Ballot ballot, Position last) implements Message {}

    record VoteAnswer(MemberId from, MemberId to, long term, Ballot ballot, boolean isGranted) implements Message {}

    /** Grants a vote during the sender's {@link Recovery}. */
    record RecoveringVote(MemberId from, MemberId to, long term, Ballot ballot) implements Message {}

    /** Tells the leader that the sender has restarted, and may have lost unsynced entries. */
    record Recovering(MemberId from, MemberId to, long term, long nonce) implements ToLeader {}

    /** Answers {@link Recovering}: all entries that the receiver may have lost are committed. */
    record Recovered(MemberId from, MemberId to, long term, long nonce) implements Message {}

    /**
     * Refuses a pre-vote, since the sender's log is more up-to-date. It also has a part of what the candidate lacks.
     *
     * @param last the end of the sender's log
     * @param start the checkpoint that the sender's log begins after
     * @param previous the position before the first entry
     * @param entries none if the candidate needs the checkpoint first
     */
    record NewerLog(
            MemberId from,
            MemberId to,
            long term,
            Position last,
            Snapshot start,
            Position previous,
            List<Entry> entries)
            implements Message {

        @Override
        public long sizeBytes() {
            return OVERHEAD_BYTES + Entry.sizeBytes(entries);
        }
    }

    /**
     * Entries from the leader.
     *
     * @param previous the position before the first entry
     */
    record AppendRequest(
            MemberId from, MemberId to, long term, Position previous, List<Entry> entries, long commitIndex)
            implements Message {

        @Override
        public long sizeBytes() {
            return OVERHEAD_BYTES + Entry.sizeBytes(entries);
        }
    }

    /** The sender has all entries of the term's leader up to the index, at least in memory. */
    record Received(MemberId from, MemberId to, long term, long index) implements ToLeader {}

    /** The sender has all entries of the term's leader up to the index on its disk. */
    record Appended(MemberId from, MemberId to, long term, long index) implements ToLeader {}

    /**
     * The sender's log does not have the entry before the new ones.
     *
     * @param previousIndex the index of the missing entry
     * @param hint the newest entry of the sender that the leader may have too
     */
    record AppendRejected(MemberId from, MemberId to, long term, long previousIndex, Position hint)
            implements ToLeader {}

    /**
     * Says that the leader is there, and asks whether the receiver knows of a later term.
     *
     * @param round the newest round of read confirmations
     * @param isBlocked whether the leader's entries reach no majority, and nobody can take over
     */
    record Heartbeat(MemberId from, MemberId to, long term, long commitIndex, long round, boolean isBlocked)
            implements Message {}

    /**
     * Answers a heartbeat, without waiting for entries to be written.
     *
     * @param isOnProbation see {@link Probation}
     */
    record HeartbeatAnswer(MemberId from, MemberId to, long term, long round, Intake intake, boolean isOnProbation)
            implements ToLeader {}

    /** Tests whether a large message arrives. Its term only names the {@link Probation}, and changes no member. */
    record Probe(MemberId from, MemberId to, long term, int paddingBytes) implements Message {
        @Override
        public long sizeBytes() {
            return OVERHEAD_BYTES + paddingBytes;
        }
    }

    /** Has the term of its probe. */
    record ProbeAnswer(MemberId from, MemberId to, long term) implements Message {}

    /** The receiver needs entries that the leader's log no longer has. It must get a checkpoint first. */
    record InstallSnapshot(MemberId from, MemberId to, long term, Snapshot snapshot) implements Message {}

    /** Asks the receiver to start an election at once (thesis 3.10). */
    record TimeoutNow(MemberId from, MemberId to, long term) implements Message {}

    /** Answers a request of an earlier term. */
    record LaterTerm(MemberId from, MemberId to, long term) implements ToLeader {}

    /** The approximate memory use. */
    default long sizeBytes() {
        return OVERHEAD_BYTES;
    }

    /** Whether the sender must learn that its term is over. */
    default boolean isRequest() {
        return switch (this) {
            case VoteRequest _, AppendRequest _, Heartbeat _, InstallSnapshot _ -> true;
            case ToLeader _,
                    VoteAnswer _,
                    RecoveringVote _,
                    Recovered _,
                    NewerLog _,
                    Probe _,
                    ProbeAnswer _,
                    TimeoutNow _ -> false;
        };
    }

    /** Whether this message makes its sender known as the leader of its term. */
    default boolean isFromLeader() {
        return switch (this) {
            case AppendRequest _, Heartbeat _, InstallSnapshot _ -> true;
            case ToLeader _,
                    VoteRequest _,
                    VoteAnswer _,
                    RecoveringVote _,
                    Recovered _,
                    NewerLog _,
                    Probe _,
                    ProbeAnswer _,
                    TimeoutNow _ -> false;
        };
    }

    /** Whether the message carries entries, or padding in their place. */
    default boolean hasPayload() {
        return switch (this) {
            case AppendRequest _, NewerLog _, Probe _ -> true;
            case ToLeader _,
                    VoteRequest _,
                    VoteAnswer _,
                    RecoveringVote _,
                    Recovered _,
                    Heartbeat _,
                    ProbeAnswer _,
                    InstallSnapshot _,
                    TimeoutNow _ -> false;
        };
    }
}
