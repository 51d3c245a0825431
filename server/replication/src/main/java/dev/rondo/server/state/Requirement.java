package dev.rondo.server.state;

import java.util.function.Predicate;

/** What must be true before a change counts as done. In every case, all present members must have applied it. */
public sealed interface Requirement {
    /** Some member has the change on disk. */
    record OneDisk() implements Requirement {}

    /** A majority of all members has it on disk, and all slots are served. */
    record Quorum() implements Requirement {}

    /**
     * For users. Some member has the change on disk, and no member can still allow what was revoked.
     *
     * @param hasRevocations whether an older document has all revocations of the changed users
     */
    record Revocations(Predicate<StateDocument> hasRevocations) implements Requirement {}
}
