package dev.rondo.raft.node;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A term whose records and reads are committed and confirmed when the test says so. For one thread. */
public final class ScriptedTerm {
    public final LeaderTerm term;

    public ScriptedTerm(long number, NodeOptions options) {
        this.term = new LeaderTerm(number, options, LeaderTerm::takeBatches, () -> {}); // a batch for each record
    }

    /** The records that are not committed yet. */
    public List<ByteBuffer> openRecords() {
        List<ByteBuffer> open = new ArrayList<>();
        term.uncommittedRecords().forEach(open::add);
        return open;
    }

    /** Commits the next record. */
    public void commit() {
        term.commitBatch();
    }

    /** The number of confirmations that event loops have asked for. */
    public long reads() {
        return term.takeReads();
    }

    /** Confirms all reads so far. */
    public void confirm() {
        term.confirm(term.takeReads());
    }

    public void end() {
        term.end();
    }

    /** Whether the state has to be restored after this term. */
    public boolean hasDiverged() {
        return term.hasDiverged();
    }
}
