package dev.rondo.compat.checks.scenario;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests and replies of a short story on keys that nobody else uses. Judging it is a pure function. */
interface Round {
    /**
     * What is wrong with a round.
     *
     * @param errorMs how far a key has missed its deadline, beyond the tolerance
     * @param witness the reply that shows the flaw, if it is a single one
     */
    record Flaw(
            Guarantee broken,
            String words,
            long errorMs,
            @Nullable Exchange witness) {
        Flaw(Guarantee broken, String words) {
            this(broken, words, 0, null);
        }
    }

    /** All requests and replies. */
    List<Exchange> exchanges();

    /** The keys that the round may have left behind. Only their slots matter to it. Empty if all slots do. */
    List<String> keys();

    /**
     * The command or transaction that reads the outcome, at the node of the first key. It is sent when the cluster is
     * whole again. Empty if the replies of the round are enough.
     */
    default List<String> finalRead() {
        return List.of();
    }

    /** Whether enough was acknowledged for the round to test what it is meant to test. */
    boolean isConclusive();

    /**
     * Returns null if a correct cluster can reply like this.
     *
     * @param outcome the acknowledged replies to {@link #finalRead}
     */
    @Nullable Flaw judge(List<Exchange> outcome);
}
