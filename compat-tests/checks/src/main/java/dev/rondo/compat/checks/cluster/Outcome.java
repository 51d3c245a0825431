package dev.rondo.compat.checks.cluster;

import dev.rondo.compat.testkit.resp.Reply;
import org.jspecify.annotations.Nullable;

/** What a client knows about a command. */
public enum Outcome {
    ACKNOWLEDGED,
    /** The command certainly has no effect. */
    REFUSED,
    /** The command may have taken effect or not. It may also take effect later. */
    UNKNOWN;

    /** Judges a reply, or null if none came. */
    public static Outcome of(@Nullable Reply reply) {
        if (reply == null) {
            return UNKNOWN;
        }
        if (!reply.isError()) {
            return ACKNOWLEDGED;
        }
        // The node has applied the write, but other nodes or its disk have not confirmed it.
        String error = reply.asText();
        boolean isUnconfirmed = error.startsWith("NOREPLICAS ")
                || error.startsWith("NOQUORUM ")
                || error.startsWith("MISCONF The write was applied");
        return isUnconfirmed ? UNKNOWN : REFUSED;
    }
}
