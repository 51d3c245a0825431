package dev.rondo.server.cluster.safety;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.WhatIf;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.safety.Survey.Redundancy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Adds to the reports of the nodes what a way to replicate knows. Called by the thread of the {@link SafetyCheck}. */
public abstract class Surveyor {

    private Surveyor() {}

    abstract Survey survey(List<Member> members, Map<NodeId, NodeReport> reports, SlotTable table);

    /** What this node tells the planner of slot tables; null if that planner places nothing. Any thread may ask. */
    abstract CompletableFuture<@Nullable SlotReport> slotReport();

    /**
     * For slots that streams replicate.
     *
     * @param replicas the directive of this name
     */
    public static Surveyor ofStreams(ClusterService cluster, IntSupplier replicas) {
        Forecasts forecasts = new Forecasts();
        return new Surveyor() {
            @Override
            Survey survey(List<Member> members, Map<NodeId, NodeReport> reports, SlotTable table) {
                List<SlotReport> slotReports = reports.values().stream()
                        .map(NodeReport::slotReport)
                        .filter(Objects::nonNull)
                        .toList();
                Redundancy redundancy = replicas.getAsInt() == 0 ? Redundancy.NONE : Redundancy.REPLICA;
                return new Survey(members, reports, Map.of(), table, redundancy, forecasts.of(table, slotReports));
            }

            @Override
            CompletableFuture<@Nullable SlotReport> slotReport() {
                return cluster.table().epoch() == 0
                        ? CompletableFuture.completedFuture(null)
                        : cluster.bus().report().thenApply(report -> report);
            }
        };
    }

    /**
     * For the Raft groups of a sharded cluster.
     *
     * @param slotsWithoutRoom the number of slots that would find no room after the loss of some nodes
     */
    public static Surveyor ofRaftGroups(ClusterService cluster, ToIntFunction<Set<NodeId>> slotsWithoutRoom) {
        return ofQuorums(cluster, Redundancy.QUORUM, slotsWithoutRoom);
    }

    /** For a replicated server. No loss takes room, because the other nodes have all keys already. */
    public static Surveyor ofOneGroup(ClusterService cluster) {
        return ofQuorums(cluster, Redundancy.GROUP, lost -> 0);
    }

    private static Surveyor ofQuorums(
            ClusterService cluster, Redundancy redundancy, ToIntFunction<Set<NodeId>> slotsWithoutRoom) {
        return new Surveyor() {
            @Override
            Survey survey(List<Member> members, Map<NodeId, NodeReport> reports, SlotTable table) {
                return new Survey(members, reports, cluster.authority().disks(), table, redundancy, lost -> {
                    int slots = slotsWithoutRoom.applyAsInt(lost); // a voter leaves only for a successor
                    return new WhatIf(slots, 0, slots, 0);
                });
            }

            @Override
            CompletableFuture<@Nullable SlotReport> slotReport() {
                return CompletableFuture.completedFuture(null);
            }
        };
    }
}
