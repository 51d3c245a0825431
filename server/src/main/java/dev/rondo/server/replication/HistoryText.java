package dev.rondo.server.replication;

import dev.rondo.server.keyspace.Slot;

/**
 * What the append-only log keeps of a slot's history: {@code TERM[/LINEAGE[/SEQUENCE/VERSION]]}. The numbers are those
 * of the last acknowledged write. Without them, every write may have been acknowledged. Needs the slot's lock.
 */
final class HistoryText {
    private static final String SEPARATOR = "/";

    private HistoryText() {}

    static String of(Term term, Lineage lineage) {
        return term.text() + SEPARATOR + lineage.text();
    }

    /** Adds where the acknowledged writes of the slot end. */
    static String withAcknowledged(String text, Slot slot) {
        return text
                + SEPARATOR
                + slot.position().acknowledgedSequence()
                + SEPARATOR
                + slot.position().acknowledgedVersion();
    }

    /** Throws an {@link IllegalArgumentException} if the text has another form. */
    static void restore(SlotState state, String text) {
        String[] parts = text.split(SEPARATOR, -1);
        if (parts.length == 3 || parts.length > 4) {
            throw new IllegalArgumentException("not the history of a slot: " + text);
        }
        state.restore(Term.parse(parts[0]), parts.length > 1 ? Lineage.parse(parts[1]) : Lineage.NONE);
        if (parts.length == 4) {
            state.slot().position().acknowledgeOnly(Long.parseLong(parts[2]), Long.parseLong(parts[3]));
        }
    }
}
