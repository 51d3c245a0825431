package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests whose keys are in several slots. Other nodes may serve these slots. Each request is atomic and
 * isolated: it takes effect in all slots or in none, and no other request sees or changes anything in between.
 * Thread-safe.
 */
public interface SlotTransactions {
    /** A request with keys in several slots. */
    interface Work {
        /** All stored keys that the request may read or change. */
        Set<Key> keys();

        /** Whether the request notes or compares the versions of keys, for WATCH. */
        default boolean isWatching() {
            return false;
        }

        /**
         * Runs the request on copies of its keys. Meanwhile, no other request can use the slots. Called on any thread,
         * and must not block.
         *
         * @param copies has only the slots of the keys. They belong to the caller until {@code done}
         * @param versions of the keys, also of missing ones if the request {@link #isWatching}
         * @param isFull whether a node with some of the keys has no memory for more
         * @param done must be called once, on any thread, with whether the changes of the copies count
         */
        void run(Keyspace copies, Map<Key, Long> versions, boolean isFull, Consumer<Boolean> done);

        /**
         * The request has run. Called on any thread.
         *
         * @param commits what the reply must wait for; null if it may be sent at once
         */
        void ended(CommitLedger.@Nullable PendingCommits commits);

        /**
         * The request has ended with an error. Called on any thread.
         *
         * @param error says that nothing was changed; after some faults, that the request may or may not take effect
         */
        void refused(String error);
    }

    /** Whether this node can begin a request now. Otherwise, another node must do it. */
    boolean mayBegin();

    /** Begins a request. Does not block. */
    void begin(Work work);
}
