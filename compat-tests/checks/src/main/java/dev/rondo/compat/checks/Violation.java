package dev.rondo.compat.checks;

import org.jspecify.annotations.Nullable;

/**
 * A broken promise.
 *
 * @param occasion the fault after which the violation was noticed
 * @param log the log of the key, or null if the violation is not about one key
 * @param op the write, or null if the violation is not about one write
 * @param sinceFaultMs time from the beginning of that fault until the write was acknowledged
 */
record Violation(
        What what,
        String occasion,
        @Nullable KeyLog log,
        @Nullable Op op,
        double sinceFaultMs,
        String words) {
    /** The kinds of violations. */
    enum What {
        /** An acknowledged write is missing. */
        LOST,
        /** A key exists again after an acknowledged deletion. */
        RETURNED,
        /** The owners of a key hold different values. */
        DIVERGED,
        STALE_READ,
        /** A node returned an older value than before. */
        BACK_IN_TIME,
        TORN_TRANSACTION,
        DOUBLED_APPEND,
        DOUBLED_INCREMENT,
        OUT_OF_ORDER,
        REFUSED_BUT_DONE,
        WRITTEN_BY_NOBODY,
        /** No order of the operations explains their replies. */
        NOT_LINEARIZABLE,
        /** No order of the transactions explains their replies. */
        NOT_SERIALIZABLE,
        /** The replies in a round of a scenario break a guarantee. */
        ANOMALY,
        /** Too few rounds of a scenario were conclusive. */
        HARDLY_TESTED,
        /** The cluster did not become whole after a fault. */
        NOT_WHOLE,
        /** A slot was not served soon after a fault. */
        NOT_SERVED,
        /** A page for probes does not tell the truth. */
        WRONG_PROBE,
        /** A client of the test itself failed unexpectedly. */
        ACCIDENT;

        String words() {
            return name().replace('_', ' ');
        }
    }

    static Violation ofCluster(What what, String occasion, String words) {
        return new Violation(what, occasion, null, null, 0, words);
    }
}
