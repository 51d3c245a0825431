package dev.rondo.compat.clients.changes;

/** The changes of a cluster, in the order of the columns in the manual. */
enum Change {
    RESTART,
    JOIN,
    REMOVAL,
    CRASH
}
