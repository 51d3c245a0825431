package dev.rondo.raft.core;

/**
 * What a leader knows about another member.
 *
 * @param receivedIndex the last entry that the member has, at least in memory; -1 if that is unknown
 * @param syncedIndex the last entry that it has on disk; -1 if that is unknown
 * @param isAnswering whether it has sent a message within the election timeout
 * @param isInSync whether it answers, and has all entries except those of the last moments
 */
public record FollowerStatus(
        MemberId member,
        boolean isVoter,
        long receivedIndex,
        long syncedIndex,
        boolean isAnswering,
        boolean isInSync) {}
