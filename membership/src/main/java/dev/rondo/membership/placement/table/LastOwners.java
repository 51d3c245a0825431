package dev.rondo.membership.placement.table;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import java.util.List;

/**
 * What a table remembers of a slot that has lost its primary. The nodes need not be members any more. Immutable; any
 * thread.
 *
 * @param ids the owners that the slot had last, the primary first. They may have its data on disk.
 * @param primaries who may have served the slot last: its primary and, during a handover, the new primary
 */
public record LastOwners(List<NodeId> ids, List<Identity> primaries) {
    /** For a slot that never had an owner. */
    static final LastOwners NONE = new LastOwners(List.of(), List.of());

    /** Copies the lists. */
    public LastOwners {
        ids = List.copyOf(ids);
        primaries = List.copyOf(primaries);
    }

    /** For a slot with these owners, which moves to the target. Neither list may be empty. */
    public static LastOwners of(List<Member> owners, List<Member> target) {
        Identity primary = Identity.of(owners.get(0));
        Identity next = Identity.of(target.get(0));
        return new LastOwners(
                owners.stream().map(Member::id).toList(),
                primary.equals(next) ? List.of(primary) : List.of(primary, next));
    }
}
