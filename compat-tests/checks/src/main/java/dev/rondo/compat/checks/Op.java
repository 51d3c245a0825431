package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.Request;

/** One write and its outcome. Written by the client's thread, and read by the checker while all clients pause. */
final class Op {
    /** What the client knows about a write. */
    enum Status {
        /** Sent, without a reply so far. */
        PENDING,
        ACKNOWLEDGED,
        /** The write certainly did not happen. */
        REFUSED,
        /** No reply came. The write may have happened, or may still happen. */
        UNKNOWN
    }

    /** Unique, and ascending for each client. */
    final long number;
    /** Whether this write deletes the key. */
    final boolean deletes;

    final long startNs;
    long endNs;
    Status status = Status.PENDING;
    /** The node that answered, unless a gateway or a relay hides it. */
    int node = Request.UNKNOWN_NODE;
    /** For an acknowledged increment: the value that it returned. */
    long count;
    /** Why the write was not acknowledged; empty if it was. */
    String trouble = "";
    /** Whether the write is known to be lost. */
    boolean lost;

    Op(long number, boolean deletes, long startNs) {
        this.number = number;
        this.deletes = deletes;
        this.startNs = startNs;
    }

    boolean isAcknowledged() {
        return status == Status.ACKNOWLEDGED;
    }
}
