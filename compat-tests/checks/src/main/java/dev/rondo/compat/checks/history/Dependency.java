package dev.rondo.compat.checks.history;

/** Why one transaction comes before another one (Adya, "Weak Consistency", 1999). */
enum Dependency {
    /** The second one appended after the first one. */
    WRITE_WRITE,
    /** The second one read what the first one appended. */
    WRITE_READ,
    /** The first one did not read what the second one appended. */
    READ_WRITE,
    /** The first one ended before the second one began. */
    REAL_TIME,
    /** Continues the reason of the edge before, behind a node that is no transaction. */
    CONTINUED;

    int bit() {
        return 1 << ordinal();
    }
}
