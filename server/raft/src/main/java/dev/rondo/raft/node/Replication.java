package dev.rondo.raft.node;

import dev.rondo.raft.core.FollowerStatus;
import java.util.List;

/**
 * How far the records of a {@link LeaderTerm} have come at one moment.
 *
 * @param lastIndex the end of the leader's log
 */
record Replication(long lastIndex, List<FollowerStatus> followers, Numbers records) {
    /** The record number of a member that lacks even entries from before the term. */
    static final long BEHIND = -1;

    static final Replication UNKNOWN = new Replication(0, List.of(), new Numbers(0, BEHIND, List.of()));

    /** The numbers of the last records that members have. */
    record Numbers(long receivedByMajority, long syncedLocally, List<Copy> copies) {}

    /** The numbers of the last records that one other voter has, which answers. */
    record Copy(long received, long synced) {}
}
