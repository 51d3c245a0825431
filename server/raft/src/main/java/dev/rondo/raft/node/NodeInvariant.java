package dev.rondo.raft.node;

/**
 * The rules that a node's promises rest on, besides those of Raft itself. A node keeps all of them. Only tests leave
 * one out, to prove that its absence would be noticed.
 */
enum NodeInvariant {
    /** What a leader has executed stays only if the same entries are committed. */
    COMPARE_WITH_COMMITTED,
    /** Records that a leader has executed, but could not put into the log, are removed from the state. */
    REMOVE_UNLOGGED_RECORDS,
    /** A read waits until a majority has confirmed the leader. */
    CONFIRM_READS,
    /** A confirmation counts for the reads that were made before it began. */
    CONFIRM_EARLIER_READS,
    /**
     * A leader serves when its whole log is committed. Before that, it does not know which entries are. The log begins
     * its term with an entry of its own (paper 8).
     */
    SERVE_WITH_COMMITTED_LOG,
    /** A leader serves when its state is equal to the committed log. */
    SERVE_WITH_CURRENT_STATE,
    /** A checkpoint counts when all records in its content are committed. */
    COUNT_COMMITTED_CHECKPOINTS,
    /** A checkpoint does not count if the state that it was made from was replaced meanwhile. */
    ABANDON_CHECKPOINTS_OF_REPLACED_STATES
}
