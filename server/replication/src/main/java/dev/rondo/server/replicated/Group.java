package dev.rondo.server.replicated;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The nodes of a replicated server, as one of them sees them. Thread-safe; no method blocks. */
public interface Group {
    /** Brings clients to rest before an orderly switch. Called on the thread of the switch. */
    interface Drain {
        /** Waits until no request runs, and a majority has all writes. Returns false if that takes too long. */
        boolean begin();

        /** Whether a node is ready for the clients. Such a node is the first choice as the next primary. */
        boolean isPrepared(NodeId node);

        /** Follows each {@link #begin}. {@link Group#isPrimary} tells whether the switch has failed. */
        void end();
    }

    Member self();

    /** Whether this node leads the group and serves it now. */
    boolean isPrimary();

    /** This node if it {@link #isPrimary}. Otherwise the primary that was heard last; null if it is silent. */
    @Nullable Member primary();

    /** The Raft term of the last known primary; 0 before the first one. */
    long term();

    /** All nodes by id, with this one, and with the absent ones that it has met. */
    List<GroupMember> members();

    /** Whether this node itself hears a node. A node counts as up if any node hears it. */
    boolean hears(NodeId node);

    /** The number of voters that are a majority. */
    int quorum();

    /** Whether a majority of the voters is up. */
    boolean hasQuorum();

    /** Whether an election had a winner about a second ago. It becomes the primary when it has loaded its keys. */
    boolean hasElected();

    /** Tells the other nodes where this one answers as a sentinel. */
    void announceSentinelPort(int port);

    /**
     * Adds a listener for changes of {@link #primary} and {@link #term}. One call can stand for several changes. All
     * calls come on one thread, which must not block.
     */
    void whenChanged(Runnable listener);

    /** Whether this node hands the role of the primary over. It is true as soon as {@link #switchPrimary} returns. */
    boolean isSwitching();

    /** Whether this node is the primary, no switch is under way, and a replica could take over. */
    boolean canSwitch();

    /**
     * Drains the clients, and makes a replica the primary. Gives up if a request runs for too long.
     *
     * @return the new primary, or an {@link IllegalStateException} with a sentence
     */
    CompletableFuture<Member> switchPrimary();

    /** Sets the step before every orderly switch, also before that of a stop. */
    void drainBy(Drain drain);
}
