package dev.rondo.server.consensus.data;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.scripting.ScriptCache;
import java.util.function.BooleanSupplier;

/**
 * Puts the scripts that EVAL adds to the cache into the log of a replicated server. Clients send EVAL once and EVALSHA
 * afterwards, also to the next primary. Thread-safe.
 */
public final class ScriptRecorder implements ScriptCache.Listener {
    /** A script gets no record if more than this would then wait for its commit. */
    private static final long MAX_WAITING_BYTES = 2 * GroupLog.MAX_REQUEST_BYTES;

    private final GroupLog log;
    private final BooleanSupplier isLogFull;

    public ScriptRecorder(GroupLog log, BooleanSupplier isLogFull) {
        this.log = log;
        this.isLogFull = isLogFull;
    }

    /** The limits for writes don't apply to the text of a script, and EVAL_RO is never held back. */
    @Override
    public void added(byte[] script) {
        LeaderTerm term = log.term();
        if (term != null && !isLogFull.getAsBoolean() && term.waitingBytes() + script.length <= MAX_WAITING_BYTES) {
            log.append(term, LogRecord.begin(LogRecord.Kind.SCRIPT).bytes(script));
        }
    }

    @Override
    public void flushed() {
        LeaderTerm term = log.term();
        if (term != null) {
            log.append(term, LogRecord.begin(LogRecord.Kind.SCRIPT));
        }
    }
}
