package dev.rondo.membership.placement;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.AwayMember;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which nodes the cluster expects back. A pure function; any thread.
 *
 * <p>A member that drops out is away, unless it was leaving. It is gone when one of these happens:
 *
 * <ul>
 *   <li>The timeout ends. The time starts again after a restart of all nodes.
 *   <li>An operator dismisses it.
 *   <li>Another node announces its address. Most likely this is the same machine with an empty folder.
 * </ul>
 */
public final class AwayPolicy {

    private AwayPolicy() {}

    /**
     * The states for the next table.
     *
     * @param reports one for each live member
     * @param timeoutMs how long a node may be away; with 0, a stopping node counts as leaving
     * @param nowMs the wall clock
     */
    public static MemberStates next(SlotTable newest, Collection<SlotReport> reports, long timeoutMs, long nowMs) {
        boolean haveAllRestarted = reports.stream().noneMatch(report -> newest.contains(Identity.of(report.member())));
        List<AwayMember> away = new ArrayList<>();
        for (AwayMember each : newest.away()) {
            away.add(haveAllRestarted || each.sinceMs() > nowMs ? new AwayMember(each.member(), nowMs) : each);
        }
        for (Member member : newest.members()) {
            if (newest.state(member.id()) != MemberState.LEAVING) {
                away.add(new AwayMember(member, nowMs));
            }
        }
        away.removeIf(each -> nowMs - each.sinceMs() >= timeoutMs
                || reports.stream().anyMatch(report -> endsAbsence(report, each.member())));
        Set<NodeId> stopping = timeoutMs > 0 ? idsOf(reports, MemberState.STOPPING) : Set.of();
        return new MemberStates(stopping, idsOf(reports, MemberState.UNFIT), away);
    }

    /** Whether a node runs at the address of one that is missing. */
    static boolean replaces(Member live, Member missing) {
        return live.mainPort() == missing.mainPort() && live.host().equals(missing.host());
    }

    private static boolean endsAbsence(SlotReport report, Member missing) {
        return report.member().id().equals(missing.id())
                || replaces(report.member(), missing)
                || report.dismissed().contains(Identity.of(missing));
    }

    private static Set<NodeId> idsOf(Collection<SlotReport> reports, MemberState state) {
        return reports.stream()
                .filter(report -> report.state() == state)
                .map(report -> report.member().id())
                .collect(Collectors.toSet());
    }
}
