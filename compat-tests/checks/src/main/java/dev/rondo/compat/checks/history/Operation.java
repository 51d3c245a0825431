package dev.rondo.compat.checks.history;

/**
 * An operation of a client on one key. Leave out reads without a reply, and operations that the server refused: they
 * have no effect.
 *
 * @param process number of the client, for messages
 * @param callNs time just before the request was sent, see {@link System#nanoTime}
 * @param returnNs time just after the reply arrived, or {@link #NO_REPLY}
 */
public record Operation(int process, String key, long callNs, long returnNs, Action action) {
    /**
     * The return time of an operation without a reply. Its outcome is unknown: it may take effect at any time after its
     * call, or never.
     */
    public static final long NO_REPLY = Long.MAX_VALUE;

    public Operation {
        if (returnNs < callNs) {
            throw new IllegalArgumentException("an operation on " + key + " returned before its call");
        }
    }

    /** Creates an operation with an unknown outcome. */
    public static Operation unanswered(int process, String key, long callNs, Action action) {
        return new Operation(process, key, callNs, NO_REPLY, action);
    }

    boolean isAnswered() {
        return returnNs != NO_REPLY;
    }

    /** Describes the operation in one line. Times count from {@code startNs}. */
    String line(long startNs) {
        return "process " + process + ", " + Milliseconds.period(callNs, returnNs, startNs) + ": "
                + action.words(isAnswered());
    }
}
