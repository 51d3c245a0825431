package dev.rondo.server.cluster.safety;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.WhatIf;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.routing.DiskReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The facts that {@link SafetyRules} judges.
 *
 * @param members all members, also those that are away
 * @param reports the reports of those that have answered
 * @param disks empty without Raft
 * @param table the slot table of the node that has asked
 * @param forecast runs the planner without some nodes
 */
record Survey(
        List<Member> members,
        Map<NodeId, NodeReport> reports,
        Map<NodeId, DiskReport> disks,
        SlotTable table,
        Redundancy redundancy,
        Function<Set<NodeId>, WhatIf> forecast) {

    /** What keeps a slot available when a node stops. */
    enum Redundancy {
        /** There are no replicas, so the node moves its slots first. */
        NONE,
        /** One in-sync replica takes over. */
        REPLICA,
        /** A quorum of the voters goes on. */
        QUORUM,
        /** The same for a replicated server. Its operators know nothing of slots. */
        GROUP
    }
}
