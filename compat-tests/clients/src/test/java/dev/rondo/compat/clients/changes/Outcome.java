package dev.rondo.compat.clients.changes;

import java.util.Locale;

/** What an application sees of a change of the cluster, from the best to the worst. */
enum Outcome {
    /** No error. */
    OK,
    /** Errors, which end by themselves. */
    ERRORS,
    /** It still fails or hangs when the cluster has settled. */
    FAILS,
    /** A part of an answer, without an error. */
    INCOMPLETE;

    static Outcome named(String word) {
        return valueOf(word.strip().toUpperCase(Locale.ROOT));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
