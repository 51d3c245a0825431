package dev.rondo.server.cluster.status;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * How many slots of the cluster are served.
 *
 * @param assigned slots that have a primary
 * @param failed the part of them whose primary can't be reached
 * @param primaries the number of nodes that serve slots
 */
public record SlotCoverage(int assigned, int failed, int primaries) {
    public static SlotCoverage of(SlotTable table, Collection<Member> reachable) {
        int assigned = 0;
        int failed = 0;
        Set<Identity> present = Identity.ofAll(reachable);
        Set<Member> primaries = new HashSet<>();
        for (SlotTable.Range range : table.ranges()) {
            if (!range.owners().isEmpty()) {
                Member primary = range.owners().get(0);
                int slots = range.last() - range.first() + 1;
                assigned += slots;
                failed += present.contains(Identity.of(primary)) ? 0 : slots;
                primaries.add(primary);
            }
        }
        return new SlotCoverage(assigned, failed, primaries.size());
    }

    /** Whether every slot is served. */
    public boolean isWhole() {
        return unserved() == 0;
    }

    /** Whether no slot is served. */
    public boolean isEmpty() {
        return assigned == failed;
    }

    public int unserved() {
        return SlotTable.SLOTS - assigned + failed;
    }
}
