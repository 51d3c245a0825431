package dev.rondo.server.cluster.safety;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotSetCodec;
import dev.rondo.membership.proto.PlacementProtos;
import dev.rondo.server.cluster.proto.SafetyProtos.Status;
import dev.rondo.server.cluster.proto.SafetyProtos.Status.Intent;
import dev.rondo.server.cluster.routing.ReplicaSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node says of itself in a {@link Survey}.
 *
 * @param outage why the node does not serve clients, as a sentence; empty if it does
 * @param slotReport what the planner knows of the node; null with Raft
 */
record NodeReport(
        long incarnation,
        Intent intent,
        String outage,
        List<ReplicaSet> served,
        @Nullable SlotReport slotReport) {

    /** Whether the cluster can count on this node. */
    boolean isDependable() {
        return intent != Intent.STOPS && outage.isEmpty();
    }

    Status toProto() {
        Status.Builder proto = Status.newBuilder()
                .setIncarnation(incarnation)
                .setIntent(intent)
                .setOutage(outage);
        for (ReplicaSet set : served) {
            proto.addServed(Status.ServedSlots.newBuilder()
                    .setSlots(SlotSetCodec.toProto(set.slots()).toByteString())
                    .addAllInSync(set.inSync().stream().map(NodeId::hex).toList())
                    .setMembers(set.members()));
        }
        if (slotReport != null) {
            proto.setSlotReport(slotReport.toProto().toByteString());
        }
        return proto.build();
    }

    static NodeReport fromProto(Status proto) throws IOException {
        List<ReplicaSet> served = new ArrayList<>();
        try {
            for (Status.ServedSlots each : proto.getServedList()) {
                served.add(new ReplicaSet(
                        SlotSetCodec.fromProto(PlacementProtos.SlotSet.parseFrom(each.getSlots())),
                        each.getInSyncList().stream().map(NodeId::new).collect(Collectors.toSet()),
                        each.getMembers()));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("bad report: " + e.getMessage(), e);
        }
        SlotReport slotReport = proto.getSlotReport().isEmpty()
                ? null
                : SlotReport.fromProto(PlacementProtos.SlotReport.parseFrom(proto.getSlotReport()));
        return new NodeReport(proto.getIncarnation(), proto.getIntent(), proto.getOutage(), served, slotReport);
    }
}
