package dev.rondo.server.replication.state;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.protocol.TimelineHistory;

/**
 * What the AOF keeps of a slot's history: {@code TERM[/TIMELINES[/SEQUENCE/VERSION]]}. The numbers are those
 * of the last acknowledged write. Without them, every write may have been acknowledged. Needs the slot's lock.
 */
public final class SlotHistoryCodec {
    private static final String SEPARATOR = "/";

    private SlotHistoryCodec() {}

    static String of(Term term, TimelineHistory timelines) {
        return term.text() + SEPARATOR + timelines.text();
    }

    /** Adds where the acknowledged writes of the slot end. */
    public static String withAcknowledged(String text, Slot slot) {
        return text
                + SEPARATOR
                + slot.position().acknowledgedSequence()
                + SEPARATOR
                + slot.position().acknowledgedVersion();
    }

    /** Throws an {@link IllegalArgumentException} if the text has another form. */
    public static void restore(SlotState state, String text) {
        String[] parts = text.split(SEPARATOR, -1);
        if (parts.length == 3 || parts.length > 4) {
            throw new IllegalArgumentException("not the history of a slot: " + text);
        }
        state.restore(Term.parse(parts[0]), parts.length > 1 ? TimelineHistory.parse(parts[1]) : TimelineHistory.NONE);
        if (parts.length == 4) {
            state.slot().position().acknowledgeOnly(Long.parseLong(parts[2]), Long.parseLong(parts[3]));
        }
    }
}
