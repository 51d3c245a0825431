package dev.rondo.server.types.stream;

import dev.rondo.server.command.Arguments;
import org.jspecify.annotations.Nullable;

/** What the removal of an entry means for the groups that still need it. */
public enum DeletePolicy {
    /** The entry stays pending. */
    KEEPREF,
    /** The entry is no longer pending in any group. */
    DELREF,
    /** The entry is removed only if all groups have received and acknowledged it. */
    ACKED;

    /** The policy with this name; null if there is none. */
    static @Nullable DeletePolicy named(byte[] word) {
        if (Arguments.is(word, "keepref")) {
            return KEEPREF;
        }
        if (Arguments.is(word, "delref")) {
            return DELREF;
        }
        return Arguments.is(word, "acked") ? ACKED : null;
    }
}
