package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.Request;
import java.util.List;

/**
 * An observation of a client that only certain faults explain. Whether such a fault happened is known only when the
 * fault is over.
 *
 * @param ops the writes that seem to be missing
 * @param knownNs when the client had seen the state that the observation contradicts
 * @param read the request that made the observation; its node may also be a replica
 */
record Suspicion(What what, KeyLog log, List<Op> ops, long knownNs, Request read, String words) {
    /** The kind of observation. */
    enum What {
        /** An acknowledged increment was not counted. */
        LOST,
        /** The primary returned a value older than one that this primary or the previous one had acknowledged. */
        STALE,
        /** A node returned an older value than before. */
        BACK_IN_TIME,
        /** More increments were counted than were made. */
        DOUBLED,
        /** Only half of a transaction was visible. */
        TORN,
        /** A value that nobody has written. */
        PHANTOM
    }
}
