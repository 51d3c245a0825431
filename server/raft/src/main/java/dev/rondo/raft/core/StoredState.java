package dev.rondo.raft.core;

import java.util.List;

/**
 * What a member finds on its disk when it starts.
 *
 * @param snapshot the newest valid checkpoint, or {@link Snapshot#ofNewGroup}
 * @param entries the entries after the checkpoint. Either all of them, or only those without a command. These show the
 *     terms and the members, and the group asks for the others when it needs them
 * @param lastIndex the end of the log
 */
public record StoredState(HardState hardState, Snapshot snapshot, List<Entry> entries, long lastIndex) {

    /** A state with all its entries. */
    public StoredState(HardState hardState, Snapshot snapshot, List<Entry> entries) {
        this(hardState, snapshot, entries, snapshot.index() + entries.size());
    }

    boolean hasAllEntries() {
        return snapshot.index() + entries.size() == lastIndex;
    }

    /** A first member of a new group. */
    public static StoredState ofNewGroup(Members members) {
        return new StoredState(HardState.NEW, Snapshot.ofNewGroup(members), List.of());
    }

    /** A node without a log that waits until an existing group adds it. It starts no elections. */
    public static StoredState ofNewcomer() {
        return new StoredState(HardState.NEW, Snapshot.NOTHING, List.of());
    }
}
