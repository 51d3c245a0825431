package dev.rondo.compat.checks.history;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A transaction of a client.
 *
 * @param process number of the client, for messages
 * @param callNs time just before the first request was sent, see {@link System#nanoTime}
 * @param returnNs time just after the last reply arrived, or {@link Operation#NO_REPLY} if the outcome is unknown
 * @param accesses what the transaction did, in its own order. Reads count only if it has committed.
 */
public record Transaction(int process, long callNs, long returnNs, Outcome outcome, List<Access> accesses) {
    /** What the client knows about a transaction. */
    public enum Outcome {
        COMMITTED,
        /** The transaction certainly had no effect. */
        ABORTED,
        /** It may take effect at any time after its call, or never. */
        UNKNOWN
    }

    public Transaction {
        if (returnNs < callNs) {
            throw new IllegalArgumentException("a transaction of process " + process + " returned before its call");
        }
        if (outcome == Outcome.COMMITTED && returnNs == Operation.NO_REPLY) {
            throw new IllegalArgumentException("a transaction of process " + process + " committed without a reply");
        }
    }

    boolean isCommitted() {
        return outcome == Outcome.COMMITTED;
    }

    /** Describes the transaction in one line. Times count from {@code startNs}. */
    String line(long startNs) {
        return "process " + process + ", "
                + (outcome == Outcome.ABORTED ? "aborted, " : "")
                + Milliseconds.period(callNs, returnNs, startNs) + ": "
                + accesses.stream()
                        .filter(each -> isCommitted() || each instanceof Access.Append)
                        .map(Access::words)
                        .collect(Collectors.joining(", "));
    }
}
