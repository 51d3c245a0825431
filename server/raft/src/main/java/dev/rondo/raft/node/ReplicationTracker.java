package dev.rondo.raft.node;

import dev.rondo.raft.core.FollowerStatus;
import dev.rondo.raft.core.RaftGroup;
import java.util.ArrayList;
import java.util.List;

/** Translates the indexes of a leader's entries to the record numbers of its term. Confined to the raft thread. */
final class ReplicationTracker {
    /** A member that is behind by more entries counts as if it had no record of the term. */
    private static final int MAX_ENTRIES = 1 << 14;

    private final RaftGroup group;
    /** A ring with the number of the last record up to each index. */
    private final long[] records = new long[MAX_ENTRIES];
    /** The end of the log when the term began. */
    private final long startIndex;

    private long lastIndex;
    private long receivedByMajority;

    ReplicationTracker(RaftGroup group) {
        this.group = group;
        this.startIndex = group.lastIndex();
        this.lastIndex = startIndex;
    }

    /** The entry at this index has the next records. Entries that were skipped have none. */
    void logged(long index, int count) {
        long before = records[place(lastIndex)];
        while (lastIndex < index) {
            lastIndex++;
            records[place(lastIndex)] = before;
        }
        records[place(index)] += count;
    }

    Replication now() {
        List<FollowerStatus> followers = group.followers();
        List<Replication.Copy> copies = new ArrayList<>(followers.size());
        for (FollowerStatus each : followers) {
            // A learner can't be elected, and a silent voter may be gone. So their copies don't protect a record.
            if (each.isVoter() && each.isAnswering()) {
                copies.add(new Replication.Copy(recordAt(each.receivedIndex()), recordAt(each.syncedIndex())));
            }
        }
        receivedByMajority = Math.max(receivedByMajority, recordAt(group.receivedIndex()));
        return new Replication(
                group.lastIndex(),
                followers,
                new Replication.Numbers(receivedByMajority, recordAt(group.syncedIndex()), copies));
    }

    private long recordAt(long index) {
        if (index < startIndex) {
            return Replication.BEHIND;
        }
        return index <= lastIndex - MAX_ENTRIES ? 0 : records[place(Math.min(index, lastIndex))];
    }

    private static int place(long index) {
        return (int) (index % MAX_ENTRIES);
    }
}
