package dev.rondo.server.consensus.data;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.Slot;
import org.jspecify.annotations.Nullable;

/**
 * Lets clients use the keys of one group as far as their state allows, and keeps their scripts away from changes. A
 * replicated server has one role for the whole node ({@link NodeAccess}), and a sharded cluster a role for each slot
 * ({@link SlotAccess}). Thread-safe.
 */
public interface ClientAccess {
    /** Called under the monitor of the log, and perhaps under locks of slots. Must not block. */
    void stateChanged(KeysState state);

    /** This node serves the group from now on. */
    default void lead() {}

    /**
     * This node does not serve the group, or there is news about its leader.
     *
     * @param scriptInterrupted runs if a script has changed keys, and can't commit them any more
     */
    default void follow(@Nullable NodeId leader, Runnable scriptInterrupted) {}

    /** Whether a change of the state still waits for {@link #update}. */
    default boolean isOutdated() {
        return false;
    }

    /** Finishes what {@link #stateChanged} could not do. The caller holds no lock of a slot. */
    default void update() {}

    /** Runs a task that reads keys. It still must leave out the slots that are {@linkplain Slot#isHalfDone in use}. */
    default void betweenScripts(Runnable task) throws InterruptedException {
        task.run();
    }

    /** Runs a task that changes the keys of a replica. No script may hold it up for long. */
    default void aheadOfScripts(Runnable task) throws InterruptedException {
        task.run();
    }
}
