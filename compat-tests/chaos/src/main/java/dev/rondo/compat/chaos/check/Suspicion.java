package dev.rondo.compat.chaos.check;

import java.util.List;

/**
 * An observation of a client that only certain faults explain. Whether such a fault happened is known only when the
 * fault is over.
 *
 * @param ops the acknowledged writes that seem to be missing
 * @param fromNs since when the client knew a newer state
 */
record Suspicion(What what, KeyLog log, List<Op> ops, long fromNs, long atNs, int node, String words) {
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
