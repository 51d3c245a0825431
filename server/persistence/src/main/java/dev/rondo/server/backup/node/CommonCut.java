package dev.rondo.server.backup.node;

import dev.rondo.server.backup.UnavailableException;
import java.util.BitSet;

/**
 * Lets several nodes take snapshots that have all or nothing of each transaction over several slots. The proof is in
 * {@link Mark#confirm}; {@link #hold} only makes it likely to succeed. Thread-safe.
 */
public interface CommonCut {
    /** The moment of a snapshot. */
    interface Mark {
        /**
         * Must be called after all nodes have taken their snapshots. Returns if the snapshot is committed, this node
         * has led its slots all the time, and no transaction has reserved any of them.
         */
        void confirm() throws UnavailableException, InterruptedException;
    }

    /** Holds back this node's new transactions for a short time, and waits until its running ones are decided. */
    void hold() throws UnavailableException, InterruptedException;

    /** Notes the moment of a snapshot. Its slots are locked, and none is reserved. */
    Mark mark(BitSet slots);

    /** Must follow each {@link #hold} once, also one that has failed. The holds of other backups go on. */
    void release();
}
