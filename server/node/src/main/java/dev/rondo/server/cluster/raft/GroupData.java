package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.persistence.snapshot.LoadException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The keys that a node's Raft groups replicate: how changes reach the logs, and how logs become keys. Thread-safe. */
public interface GroupData extends AutoCloseable {
    StateMachine stateMachine();

    /** Decides when the clients' replies may leave. */
    CommitMode commitMode();

    NodeOptions options();

    /** The groups that are loaded and almost current, a bit for each. */
    long loaded();

    /** The memory that the keys of a group take. */
    long bytes(int group);

    /** The number of changes that this node has applied; 0 if they have no common order. */
    default long offset() {
        return 0;
    }

    /**
     * Does the regular work, such as checkpoints. Called ten times a second, by one thread.
     *
     * @param awaitsVoter whether a voter of a group lags, and will need its log
     */
    void tick(RaftNode node, IntPredicate awaitsVoter);

    /** Begins a checkpoint of a group, although another node may still need its log. */
    void checkpoint(RaftNode node, int group);

    /** Tells in which groups this node takes no entries, because its disk is full. A bit for each. */
    default void paused(long groups) {}

    /** Takes a message from the data of another node. */
    void received(NodeId from, byte[] body) throws IOException;

    /** Whether another node is fetching keys from this one. */
    default boolean isRepairing() {
        return false;
    }

    /** Whether the disk refuses checkpoints. */
    boolean isDiskFailing();

    long failedCheckpoints();

    long writtenCheckpoints();

    /** Reads a checkpoint through. A {@link LoadException} means that it is damaged. */
    void check(Path checkpoint) throws IOException, LoadException;

    /** Null if no transaction spans several nodes. */
    default @Nullable CommonCut commonCut() {
        return null;
    }

    /** Adds fields to INFO. */
    default void describe(InfoText text) {}

    default void addTo(Metrics metrics) {}

    /** Called after the groups have stopped. */
    @Override
    void close();
}
