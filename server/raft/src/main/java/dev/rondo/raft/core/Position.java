package dev.rondo.raft.core;

/**
 * The place of an entry in the log. Two entries at the same position are the same entry, and all entries before them
 * are the same too (log matching, paper 5.3).
 */
public record Position(long index, long term) {

    /** Whether a log that ends here is at least as up-to-date as one that ends at the other position (paper 5.4.1). */
    boolean isUpToDateWith(Position other) {
        return term > other.term || (term == other.term && index >= other.index);
    }
}
