package dev.rondo.raft.node;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state that the groups keep. All methods run on the raft thread, so a slow one delays all groups. If a method
 * throws, the node stops.
 *
 * <p>The state of a group begins with {@link #restore}. Then it changes in one of two ways: {@link #apply} brings the
 * records of other leaders, or this node serves, from {@link #leads} to {@link #follows}. While it serves, it executes
 * commands at once and passes their records to {@link LeaderTerm#propose}.
 *
 * <p><b>The content of checkpoints.</b> A checkpoint is written part by part while commands go on. So the content can
 * include later records than its description says. Records must carry numbers, so that {@link #apply} can skip what the
 * state already has.
 */
public interface StateMachine {

    /**
     * Replaces the whole state of a group by a checkpoint. At index 0, that is the empty state of a new group.
     *
     * <p>The machine can load the checkpoint in the background. Until the future is complete, the node does not use
     * this group's state. If the future fails, the node stops.
     */
    CompletableFuture<?> restore(int group, Snapshot checkpoint);

    /**
     * Applies committed records in their order. The machine can do that in the background, after everything that it was
     * asked to do with this group before. Until the future is complete, the node passes on nothing else of this group,
     * neither records nor news, and the group goes on storing and voting. If the future fails, the node stops.
     */
    CompletableFuture<?> apply(int group, Iterable<ByteBuffer> records);

    /** Follows {@link #restore} when the state has caught up with the log that this node had at that time. */
    default void replayed(int group) {}

    /** The state has everything that was ever committed. The machine must serve from now on. */
    void leads(int group, LeaderTerm term);

    /**
     * This node does not serve the group, or there is news about its leader. When the method returns, the machine must
     * have stopped: no later record may reach the {@link LeaderTerm}.
     *
     * @param leader the leader, or null if it is unknown. This node itself if it leads but cannot serve at the moment
     */
    void follows(int group, long term, @Nullable MemberId leader);

    /**
     * Gets the newest checkpoint of a group from another member, which is the one that was last passed to {@link #keep}
     * there. A further call for the group replaces this one, whose result is then ignored.
     *
     * @param owner usually the leader
     * @param wanted the oldest checkpoint that is new enough
     * @return the description of the checkpoint, when its content is on this node's disk. If the future fails, the
     *     method is called again later. It must not stay open forever
     */
    CompletableFuture<Snapshot> fetch(int group, MemberId owner, Snapshot wanted);

    /**
     * A restart would begin with this checkpoint. The machine can delete the content of all checkpoints with lower
     * indexes.
     */
    void keep(int group, Snapshot checkpoint);

    /**
     * This node has left the group, and a restart knows that. The machine deletes all that it has of the group, and
     * gives up all that it is doing for it. The node can join the group again, which begins with {@link #restore}. At
     * its start, the node calls this for all groups that it does not have.
     */
    void leave(int group);

    /** Records were committed, reads were confirmed, or terms are over. Wakes those who wait for it. Must be cheap. */
    void progressed();

    /**
     * The node has stopped for good, because of an error. The machine serves no group any more. What is on the disk is
     * unknown, so only a restart helps.
     */
    void failed(Throwable cause);
}
