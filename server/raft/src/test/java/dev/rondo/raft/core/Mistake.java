package dev.rondo.raft.core;

/** Duties of the caller that a test can leave undone, to prove that this would be noticed. */
enum Mistake {
    /** Reports writes as stored, and sends what had to wait for them, before they are on disk. */
    NO_FSYNC,
    /** Returns with an empty disk under the old identity, instead of a new incarnation. */
    SAME_IDENTITY_WITHOUT_DISK,
    /** Returns to a group under the identity with which it has left, although it has deleted its log. */
    SAME_IDENTITY_AFTER_LEAVING,
    /** Lets a checkpoint count before the log up to it is on disk. */
    CHECKPOINT_BEFORE_LOG
}
