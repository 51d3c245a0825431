package dev.rondo.compat.chaos.check;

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

    /** Instead of a node. A gateway does not tell which node has run a command. */
    static final int UNKNOWN_NODE = -1;

    /** Unique, and ascending for each client. */
    final long number;
    /** Whether this write deletes the key. */
    final boolean deletes;

    final long startNs;
    long endNs;
    Status status = Status.PENDING;
    /** The node that answered. */
    int node = UNKNOWN_NODE;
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
