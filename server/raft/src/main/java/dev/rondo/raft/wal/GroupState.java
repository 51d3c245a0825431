package dev.rondo.raft.wal;

import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;

/**
 * What the WAL knows of a group, without its entries.
 *
 * @param lastIndex the index of the last entry, or of the checkpoint if there is no entry after it
 */
record GroupState(HardState hardState, Snapshot snapshot, long lastIndex) {
    /** A group that was never stored. */
    static final GroupState NEW = of(StoredState.ofNewcomer());

    private static GroupState of(StoredState state) {
        return new GroupState(
                state.hardState(), state.snapshot(), state.snapshot().index());
    }

    GroupState with(HardState newHardState) {
        return new GroupState(newHardState, snapshot, lastIndex);
    }

    /** A checkpoint replaces the entries up to its index. */
    GroupState with(Snapshot checkpoint) {
        return new GroupState(hardState, checkpoint, Math.max(lastIndex, checkpoint.index()));
    }

    /** A fetched checkpoint replaces the whole log of the group. */
    GroupState restoredTo(Snapshot fetched) {
        return new GroupState(hardState, fetched, fetched.index());
    }
}
