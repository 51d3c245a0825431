package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Slot;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Decides when a write is committed, so that its client may get the reply. Thread-safe. */
public interface CommitMode {
    /** The words by which a gateway recognizes an error that leaves the outcome open. A verb follows. */
    String MAY_OR_MAY_NOT = ": it may or may not ";

    /** The error for a write that its replicas did not confirm in time. */
    String NOT_REPLICATED = "NOREPLICAS The write was applied here, but its replicas did not confirm it in time"
            + MAY_OR_MAY_NOT + "last.";

    /** The error for a write to a slot that another node serves now. */
    String LOST_TO_ANOTHER = "NOREPLICAS The write was applied here, but another node has taken the slot over"
            + MAY_OR_MAY_NOT + "last.";

    /** The error for a read of several slots that no majority has confirmed. */
    String UNCONFIRMED_KEYSPACE = "CLUSTERDOWN No majority has confirmed in time that this node still serves its slots";

    /** The end of an error for a request without any effect. It lets a gateway repeat a script. */
    String NOTHING_CHANGED = "; nothing was changed";

    /** A {@link #writeRefusal} that may last until an operator makes room. */
    String DISK_FULL = "MISCONF The disk of the primary, or of too many replicas, is full" + NOTHING_CHANGED;

    /** A {@link #writeRefusal} that ends by itself. */
    String LOG_FULL = "TRYAGAIN The Raft log of this slot is full until its next checkpoint" + NOTHING_CHANGED;

    /** The commit path for writes without a waiting client. */
    CommitPath path();

    CommitRules rules();

    /** The number of complete replicas of the (locked) slot that receive every effect. */
    int replicas(Slot slot);

    /** Creates a commit path for one thread's clients. It passes on what their replies must wait for. */
    default CommitPath path(Consumer<PendingCommit> pending) {
        return path();
    }

    /** Adds an action that runs, on any thread, when commits may have been confirmed. It must only schedule work. */
    default void whenProgressed(Runnable action) {}

    /** Called by an event loop at the end of a round in which it has held replies back. Must not block. */
    default void endRound() {}

    /** The largest write, or transaction with writes, that clients may send. Only the bytes of the arguments count. */
    default long maxRequestBytes() {
        return Long.MAX_VALUE;
    }

    /** The counters for INFO. */
    CommitStats stats();

    /** Runs requests with keys of several slots; null if such requests are not allowed. */
    default @Nullable SlotTransactions transactions() {
        return null;
    }

    /**
     * Runs a transaction that watches a key of one slot and writes to another one, also if {@link #transactions}
     * returns null. Null if the mode {@linkplain #allowsWritesToOtherSlots allows stray writes}.
     */
    default @Nullable SlotTransactions transactionsForWatches() {
        return null;
    }

    /**
     * Whether a request may write to a slot after it has used another one, although they are not reserved together.
     * Each slot is committed by itself. So one write could last without the other one, or rest on the outdated keys of
     * a slot that has a new primary. A mode that promises "all or nothing" must not allow this.
     */
    default boolean allowsWritesToOtherSlots() {
        return true;
    }

    /** Whether a reply that waits can become a redirection, such as MOVED. */
    default boolean redirectsLate() {
        return false;
    }

    /** Whether this node serves the slot by a Raft log whose entries reach no majority. Needs no lock. */
    default boolean isBlocked(Slot slot) {
        return false;
    }

    /** Whether the (locked) slot may be written to. */
    default boolean mayWrite(Slot slot) {
        int least = rules().minReplicas();
        return (least == 0 || replicas(slot) >= least) && !isBlocked(slot);
    }

    /**
     * Whether a command such as FLUSHALL may change some slots: each one that this node serves has the minimum number
     * of replicas. Unlike {@link #mayWrite}, it does not ask for room, because a flush makes room. The caller must hold
     * the locks of all slots, or of none.
     */
    default boolean mayFlush(List<Slot> slots) {
        for (Slot slot : slots) {
            if (isBlocked(slot)) {
                return false;
            }
        }
        int least = rules().minReplicas();
        return least == 0
                || slots.stream().allMatch(slot -> {
                    slot.lock();
                    try {
                        return !slot.isPrimary() || replicas(slot) >= least;
                    } finally {
                        slot.unlock();
                    }
                });
    }

    /** How much data this node's disk has room for, if all data must be on it. */
    default long diskCapacityBytes() {
        return Long.MAX_VALUE;
    }

    /** The error if a request must not begin to write to the slot, for lack of room in its log. Counts the error. */
    default @Nullable String writeRefusal(Slot slot) {
        return null;
    }

    /** Creates a mode that does not wait for replicas. A write is committed as soon as {@code path} has received it. */
    static CommitMode async(CommitPath path, ToIntFunction<Slot> replicas, CommitRules rules) {
        CommitStats stats = new CommitStats();
        return new CommitMode() {
            @Override
            public CommitPath path() {
                return path;
            }

            @Override
            public CommitRules rules() {
                return rules;
            }

            @Override
            public int replicas(Slot slot) {
                return replicas.applyAsInt(slot);
            }

            @Override
            public CommitStats stats() {
                return stats;
            }
        };
    }

    /**
     * Waits until the function libraries of this node are as safe as an acknowledged write. Must not be called on an
     * event loop.
     *
     * @return the error for the client if they are not; otherwise null
     */
    default @Nullable String confirmLibraries() {
        return null;
    }
}
