package dev.rondo.server.commit;

/**
 * Records the commits of one event loop's requests until {@link #take} returns a condition for their replies. Confined
 * to that event loop. {@link #commit} is called under the slot's lock.
 */
public interface CommitLedger extends CommitPath {
    /** Instead of a slot's index, for a request that concerns several slots and can concern any. */
    int ALL_SLOTS = -1;

    /** The number of commits recorded since the last {@link #take}. */
    int size();

    /**
     * Whether a commit from {@code first} on has changed something. Otherwise they are only reads, and their reply can
     * still become a redirection.
     */
    default boolean hasWrites(int first) {
        return true;
    }

    /** The slot of the commits from {@code first} on, or {@link #ALL_SLOTS}. There must be such commits. */
    default int slotOf(int first) {
        return ALL_SLOTS;
    }

    /** Forgets all commits except the first {@code newSize}, because no reply waits for them. */
    void truncate(int newSize);

    /**
     * Lets the reads from {@code first} on be stale, because their client has asked for this node's own data.
     */
    default void readLocally(int first) {}

    /**
     * Removes and returns the commits after the first {@code kept}. They were made for a client of another event loop,
     * and the reply to that client must wait for them.
     */
    PendingCommits handOver(int kept);

    /** Adds commits that another event loop made for a client of this one. */
    void adopt(PendingCommits commits);

    /** Commits that move from one ledger to another of the same commit mode. Immutable. */
    interface PendingCommits {}

    /**
     * Removes all recorded commits, and sends their effects to the replicas without delay. The caller must not hold a
     * slot's lock.
     *
     * @return the condition that the replies to these requests wait for
     */
    Condition take();
}
