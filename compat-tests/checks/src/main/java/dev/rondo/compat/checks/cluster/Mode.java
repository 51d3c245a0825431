package dev.rondo.compat.checks.cluster;

import java.util.Locale;

/** The commit modes. */
public enum Mode {
    ASYNC,
    REPLICA,
    RAFT;

    /** Returns the mode with this value of {@code commit-mode}. */
    public static Mode of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    /** The value of {@code commit-mode}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
