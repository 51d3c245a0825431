package dev.rondo.server.cluster;

import dev.rondo.membership.Member;
import dev.rondo.membership.SlotTable;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Remembers since when slots have been moving because a node is leaving. The membership thread reports the tables. Any
 * thread may ask.
 */
final class Urgency {
    private static final long NOT_URGENT_NS = -1;

    private final LongSupplier nanoTime;
    private volatile boolean isUrgent;
    private volatile long sinceNs; // while it is urgent

    Urgency(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void tableChanged(SlotTable next) {
        boolean urgent = isUrgent(next);
        if (urgent && !isUrgent) {
            sinceNs = nanoTime.getAsLong();
        }
        isUrgent = urgent;
    }

    /** How long it has been urgent, in nanoseconds; negative if it is not. */
    long lastsNs() {
        return isUrgent ? Math.max(0, nanoTime.getAsLong() - sinceNs) : NOT_URGENT_NS;
    }

    /** Whether any slot must leave a node that is about to leave the cluster. */
    private static boolean isUrgent(SlotTable table) {
        if (table.members().stream().allMatch(member -> member.weight() > 0)) {
            return false;
        }
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            if (table.isMoving(slot) && isUrgent(table.owners(slot), table.target(slot))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUrgent(List<Member> owners, List<Member> target) {
        return owners.stream().anyMatch(owner -> owner.weight() == 0 && !target.contains(owner));
    }
}
