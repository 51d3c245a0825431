package dev.rondo.raft.core;

/**
 * A read that waits for its confirmation. It may be answered when {@link #isConfirmedBy} is true for an output, and
 * when the entry at {@code index} is applied. It is void if this member stops being the leader of the term before.
 *
 * @param round the round of messages that confirms the read
 * @param index the commit index when the read was made
 */
public record ReadTicket(long term, long round, long index) {

    public boolean isConfirmedBy(Output output) {
        return output.term() == term && output.confirmedRound() >= round;
    }
}
