package dev.rondo.compat.checks.history;

/** The kinds of cycles (Adya, "Weak Consistency", 1999), and the weakest consistency level that forbids them. */
enum Anomaly {
    G0("READ UNCOMMITTED IS BROKEN (G0)", false, Dependency.WRITE_WRITE),
    G1C("READ COMMITTED IS BROKEN (G1c)", false, Dependency.WRITE_WRITE, Dependency.WRITE_READ),
    /** A cycle with one {@link Dependency#READ_WRITE}. */
    G_SINGLE(
            "SNAPSHOT ISOLATION IS BROKEN (G-single)",
            true,
            Dependency.WRITE_WRITE,
            Dependency.WRITE_READ,
            Dependency.READ_WRITE),
    G2("SERIALIZABILITY IS BROKEN (G2)", false, Dependency.WRITE_WRITE, Dependency.WRITE_READ, Dependency.READ_WRITE),
    REAL_TIME("STRICT SERIALIZABILITY IS BROKEN (order in time)", false, Dependency.values());

    final String title;
    /** Whether the cycle has exactly one {@link Dependency#READ_WRITE}. */
    final boolean isSingle;
    /** The bits of the dependencies that the cycle may have. */
    final int dependencies;

    Anomaly(String title, boolean isSingle, Dependency... dependencies) {
        this.title = title;
        this.isSingle = isSingle;
        int bits = 0;
        for (Dependency each : dependencies) {
            bits |= each.bit();
        }
        this.dependencies = bits;
    }
}
