package dev.rondo.server.consensus.transaction;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A transaction that takes effect. The home of the transaction notes the decision when it is made, until all groups
 * have applied it.
 *
 * @param effects only for slots that change
 */
record Decision(TransactionId id, List<SlotEffects> effects) {
    private static final String NAME = "decision-";

    /** The name of the note on the decision about a transaction. */
    static String note(TransactionId id) {
        return NAME + id;
    }

    static boolean isNote(String name) {
        return name.startsWith(NAME);
    }

    /** The reservations of the slots that change. There can be 16,384, so callers keep the result. */
    Set<Reservation> changed() {
        return effects.stream().map(SlotEffects::reservation).collect(Collectors.toSet());
    }
}
