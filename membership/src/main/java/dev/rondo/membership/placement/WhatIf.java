package dev.rondo.membership.placement;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The forecast for a cluster that loses some of its nodes.
 *
 * @param strandedSlots slots that these nodes can't hand over, because no other node has room
 * @param unwritableSlots slots that would refuse writes for lack of a replica while the nodes are away
 * @param shortSlots slots with replicas that fit nowhere when these nodes, and all that are away, are gone
 * @param missingBytes the size of those replicas; 0 if it is unknown
 */
public record WhatIf(int strandedSlots, int unwritableSlots, int shortSlots, long missingBytes) {

    /**
     * Runs the planner of slot tables twice, which is too slow for an event loop. A pure function; any thread.
     *
     * @param reports one for each live member
     * @param failed a node, the nodes of a zone, or none
     */
    public static WhatIf without(SlotTable table, Collection<SlotReport> reports, Set<NodeId> failed) {
        List<SlotReport> survivors = reports.stream()
                .filter(report -> !failed.contains(report.member().id()))
                .toList();
        List<SlotReport> stopping = reports.stream()
                .map(report -> failed.contains(report.member().id()) ? report.with(MemberState.STOPPING) : report)
                .toList();
        SlotTable whileAway = plan(table, stopping, table.settings().awayTimeoutMs());
        SlotTable whenGone = plan(table, survivors, 0);
        BitSet kept = new BitSet();
        for (SlotReport report : survivors) {
            kept.or(report.primary());
            kept.or(report.inSync());
        }
        boolean needsReplica = table.settings().requiresConfirmation() && replicas(table) > 0;
        SlotSizes sizes = SlotSizes.inCluster(reports);
        int stranded = 0;
        int unwritable = 0;
        int lacking = 0;
        long missingBytes = 0;
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            int owners = 0;
            for (Member member : whileAway.target(slot)) {
                owners += failed.contains(member.id()) ? 0 : 1;
            }
            stranded += owners == 0 && !kept.get(slot) ? 1 : 0;
            unwritable += owners == 1 && needsReplica ? 1 : 0;
            int missing = whenGone.placement().owners(slot).size()
                    - whenGone.target(slot).size();
            if (missing > 0 && kept.get(slot)) {
                lacking++;
                missingBytes += missing * sizes.bytes(slot);
            }
        }
        return new WhatIf(stranded, unwritable, lacking, missingBytes);
    }

    private static SlotTable plan(SlotTable table, List<SlotReport> reports, long awayTimeoutMs) {
        MemberStates states = AwayPolicy.next(table, reports, awayTimeoutMs, 0); // at time 0, every absence begins
        TablePlanner.Config config = new TablePlanner.Config(replicas(table), LostSlotPolicy.WAIT, SlotTable.SLOTS)
                .with(states, table.settings().waitsForReplicas(), false);
        return TablePlanner.plan(table.epoch() + 1, table, reports, config);
    }

    private static int replicas(SlotTable table) {
        return table.settings().number(ClusterSettings.REPLICAS, 1);
    }
}
