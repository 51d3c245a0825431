package dev.rondo.raft.core;

/**
 * Describes a checkpoint: the state after all entries up to an index. The content is the caller's.
 *
 * @param term the term of the entry at the index
 * @param members the members in force at the index
 */
public record Snapshot(long index, long term, Members members) {

    /**
     * What a node has before a group has added it. It does not even have the state of a new group, at index 0, and so
     * gets a checkpoint first. That tells it the members, which the log contains only after their first change.
     */
    static final Snapshot NOTHING = new Snapshot(-1, -1, Members.NONE);

    /** The beginning of a new group. All its first members must start with equal ones. */
    public static Snapshot ofNewGroup(Members members) {
        return new Snapshot(0, 0, members);
    }

    Position position() {
        return new Position(index, term);
    }
}
