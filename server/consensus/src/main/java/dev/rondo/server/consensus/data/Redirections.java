package dev.rondo.server.consensus.data;

import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.PendingCommit;

/** Tells where a client goes when this node has stopped serving before its reply was confirmed. Thread-safe. */
public interface Redirections {
    /** For clients that leave with the leadership. They get an error at once. */
    Redirections NONE = new Redirections() {
        @Override
        public boolean keepsClients() {
            return false;
        }

        @Override
        public boolean isElsewhere(int slot) {
            return false;
        }

        @Override
        public String error(int slot, boolean withTls) {
            return RaftCommits.UNCONFIRMED_READ;
        }

        @Override
        public String errorForAllSlots() {
            return RaftCommits.UNCONFIRMED_READ;
        }
    };

    /** Whether clients stay connected after a term, so that they can wait for news of the next leader. */
    default boolean keepsClients() {
        return true;
    }

    /** Whether another node is known to serve the slot. */
    boolean isElsewhere(int slot);

    /** The error that sends the client there. */
    String error(int slot, boolean withTls);

    /** The error for a read of {@link PendingCommit#ALL_SLOTS}, which no other node can answer instead. */
    default String errorForAllSlots() {
        return CommitMode.UNCONFIRMED_KEYSPACE;
    }
}
