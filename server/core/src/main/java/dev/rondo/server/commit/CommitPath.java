package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Slot;

/**
 * Receives the effects of every write. The commit mode decides what must happen to them before the client gets its
 * reply.
 */
public interface CommitPath {
    /**
     * Receives the effects of a command or transaction on one slot, in the order in which they were applied. Called on
     * the thread that applied the write, under the slot's lock. The method must not block, keep {@code effects}, or
     * fail. If it can't pass the effects on, it treats them as {@linkplain Effects#isIncomplete incomplete}.
     *
     * @param effects not empty, unless they are incomplete. Incomplete effects make all replicas of the slot invalid
     *     until the replicas are compared with it
     * @param nowMs the time at which the commands ran
     */
    void commit(Effects effects, long nowMs);

    /**
     * Called after a request has run that has seen the contents of the locked slot, and has not changed them. Some
     * commit modes let its reply wait, too.
     */
    default void read(Slot slot) {}

    /**
     * Called instead of {@link #read} for a write that has found nothing to change. A path that lets the replies to
     * writes wait must let this one wait too: its client takes the data for safe, as after any other write.
     */
    default void emptyWrite(Slot slot) {
        read(slot);
    }

    /** Called after a request has seen which keys a range of slots has, with or without changes. */
    default void readRange(int firstSlot, int lastSlot) {}

    /**
     * Called after a request has run whose changes to the slot were undone, or that has seen changes that were undone.
     */
    default void lost(Slot slot) {}
}
