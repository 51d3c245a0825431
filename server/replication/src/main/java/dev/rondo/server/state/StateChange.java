package dev.rondo.server.state;

import java.util.Set;

/** A document before and after a change. */
public record StateChange(StateDocument before, StateDocument after) {
    /** The names that were added, changed, deleted or forgotten. */
    public Set<String> names(StateKind kind) {
        return after.differences(kind, before);
    }
}
