package dev.rondo.server.cluster.routing;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.KeySlot;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers handovers between other nodes that the slot table does not show yet, as the new primaries report them.
 * Reports only decide where clients are redirected. So a report that is late or lost costs a client one more redirect.
 * A report is valid as long as the tables plan the slot for the same incarnation of the new primary. Thread-safe.
 */
public final class ReportedHandovers {
    private final Map<Integer, Identity> newOwners = new ConcurrentHashMap<>(); // by slot

    /** Called when a new primary reports that it serves the slot. */
    public void served(Identity by, int slot) {
        newOwners.put(Objects.checkIndex(slot, KeySlot.SLOTS), by);
    }

    /** The slots that have a report, as a new set. */
    BitSet slots() {
        BitSet slots = new BitSet();
        newOwners.keySet().forEach(slots::set);
        return slots;
    }

    /** Whether a report says more than the table. A report that arrives after its table stays until the next one. */
    boolean addsTo(SlotTable table) {
        return newOwners.keySet().stream().anyMatch(slot -> servedBy(table, slot) != null);
    }

    /** The member that has reported that it serves the slot; null if there is none, or if the table says the same. */
    public @Nullable Member servedBy(SlotTable table, int slot) {
        Identity newOwner = table.isMoving(slot) ? newOwners.get(slot) : null;
        if (newOwner == null) {
            return null;
        }
        List<Member> target = table.target(slot);
        Member wanted = target.isEmpty() ? null : target.get(0);
        boolean holds = wanted != null && Identity.of(wanted).equals(newOwner) && !wanted.equals(table.primary(slot));
        return holds ? wanted : null;
    }

    /**
     * Forgets the reports that a new table confirms or contradicts. A table also contradicts a report if it promotes
     * another primary, because the new primary was unreachable.
     */
    public void tableChanged(SlotTable previous, SlotTable next) {
        newOwners.forEach((slot, newOwner) -> {
            if (servedBy(next, slot) == null || isPromotion(previous, next, slot)) {
                newOwners.remove(slot, newOwner);
            }
        });
    }

    private static boolean isPromotion(SlotTable previous, SlotTable next, int slot) {
        Member primary = next.primary(slot);
        return primary != null && !previous.isPrimary(primary.id(), slot);
    }
}
