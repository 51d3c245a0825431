package dev.rondo.raft.node;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** A time of service whose records and reads are committed and confirmed when the test says so. For one thread. */
public final class ScriptedTerm {
    public final LeaderTerm term;
    private final Deque<byte[]> open = new ArrayDeque<>();

    /**
     * @param progressed called when there is news for event loops
     */
    public ScriptedTerm(long number, Runnable progressed) {
        this(number, NodeOptions.DEFAULT, progressed);
    }

    public ScriptedTerm(long number, NodeOptions options, Runnable progressed) {
        this.term = new LeaderTerm(number, options, any -> {}, progressed);
    }

    /** The records that are not committed yet. */
    public List<byte[]> openRecords() {
        open.addAll(term.takeRecords());
        return List.copyOf(open);
    }

    /** Commits the next record. */
    public void commit() {
        openRecords();
        term.commit(1, Records.OVERHEAD_BYTES + open.remove().length);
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
