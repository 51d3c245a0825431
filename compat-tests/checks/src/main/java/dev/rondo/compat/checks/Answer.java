package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.testkit.resp.Reply;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one request.
 *
 * @param reply the reply, if the request was acknowledged
 * @param node the last node that was asked, or {@link Request#UNKNOWN_NODE}
 * @param trouble why the request was not acknowledged, in one or two words; empty if it was
 */
record Answer(Op.Status status, @Nullable Reply reply, int node, String trouble) {
    boolean isAcknowledged() {
        return status == Op.Status.ACKNOWLEDGED;
    }

    /** Returns the reply. Fails if the request was not acknowledged. */
    Reply acknowledged() {
        if (reply == null) {
            throw new IllegalStateException("no reply: " + trouble);
        }
        return reply;
    }
}
