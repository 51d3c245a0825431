package dev.rondo.server.cluster;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.SlotTable;
import java.util.List;
import java.util.Set;

/**
 * Whether slots move while no node comes or goes. Tables and reports then hold only progress, so they are not urgent.
 * Confined to the membership thread.
 */
final class RoutineMoves {
    private SlotTable table = SlotTable.NONE;
    private boolean isProgress;
    private List<Member> reachable = List.of();
    private boolean hasSuspects;

    /** Must be called before the table is applied. */
    void tableChanged(SlotTable previous, SlotTable next) {
        table = next;
        isProgress = next.isProgressAfter(previous);
    }

    void viewChanged(List<Member> members) {
        reachable = members;
    }

    void suspected(Set<Identity> members) {
        hasSuspects = !members.isEmpty();
    }

    boolean isRoutine() {
        return isProgress && !hasSuspects && table.hasExactly(reachable);
    }
}
