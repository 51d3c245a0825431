package dev.rondo.membership.placement.report;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.PlacementProtos;
import dev.rondo.membership.proto.PlacementProtos.SlotReport.Drain;
import dev.rondo.runtime.Copies;
import java.io.IOException;
import java.util.BitSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The report of one node to the coordinator. Immutable; any thread.
 *
 * @param member the node as it announces itself
 * @param epoch the epoch of the newest table that the node has applied; 0 = none
 * @param table the newest table that the node knows, which may be from before a restart; {@link SlotTable#NONE} if it
 *     knows none or the coordinator has it already
 * @param slotInventory the slots that the node serves or has replicas of, at {@code epoch} or later
 * @param settings the cluster's directives as the node knows them, has changed them, or is configured with them
 * @param clusterId the {@linkplain SlotTable#clusterId cluster} that the node's data comes from; 0 if it was in none
 * @param state up, stopping, unfit or leaving. A member that is not up gets the weight 0
 * @param memory how full the node is
 * @param dismissed the away members that an operator has declared gone on this node
 */
public record SlotReport(
        Member member,
        long epoch,
        SlotTable table,
        SlotInventory slotInventory,
        ClusterSettings settings,
        long clusterId,
        MemberState state,
        MemoryReport memory,
        Set<Identity> dismissed) {

    /** Makes the state and the weight agree. */
    public SlotReport {
        member = state == MemberState.UP ? member : member.withWeight(0);
        state = state == MemberState.UP && member.weight() == 0 ? MemberState.LEAVING : state;
        dismissed = Copies.setOf(dismissed);
    }

    /** A report of a member that is up or leaving, and says nothing of its memory. */
    public SlotReport(
            Member member,
            long epoch,
            SlotTable table,
            SlotInventory slotInventory,
            ClusterSettings settings,
            long clusterId) {
        this(member, epoch, table, slotInventory, settings, clusterId, MemberState.UP, MemoryReport.UNKNOWN, Set.of());
    }

    /** A report without the cluster's directives and id. */
    public SlotReport(Member member, long epoch, SlotTable table, SlotInventory slotInventory) {
        this(member, epoch, table, slotInventory, ClusterSettings.NONE, 0);
    }

    /** The same report with another state. */
    public SlotReport with(MemberState other) {
        return new SlotReport(member, epoch, table, slotInventory, settings, clusterId, other, memory, dismissed);
    }

    /** The same report with other figures of the memory. */
    public SlotReport with(MemoryReport other) {
        return new SlotReport(member, epoch, table, slotInventory, settings, clusterId, state, other, dismissed);
    }

    /** The slots served as primary, as a new set. */
    public BitSet primary() {
        return slotInventory.primary();
    }

    /** The slots held in sync as replica, as a new set. */
    public BitSet inSync() {
        return slotInventory.inSync();
    }

    /** The form in which the report travels. */
    public PlacementProtos.SlotReport toProto() {
        var proto = PlacementProtos.SlotReport.newBuilder()
                .setMember(member.toProto())
                .setEpoch(epoch)
                .setInventory(slotInventory.toProto())
                .addAllSettings(settings.toProto())
                .setClusterId(clusterId)
                .setDrain(drain())
                .setMemory(memory.toProto());
        dismissed.forEach(node -> proto.addDismissed(node.toProto()));
        if (table.epoch() != 0) {
            proto.setTable(table.toProto());
        }
        return proto.build();
    }

    private Drain drain() {
        return switch (state) {
            case STOPPING -> Drain.STOPPING;
            case UNFIT -> Drain.UNFIT;
            default -> Drain.LEAVING;
        };
    }

    private static MemberState stateOf(Drain drain) {
        return switch (drain) {
            case STOPPING -> MemberState.STOPPING;
            case UNFIT -> MemberState.UNFIT;
            case LEAVING, UNRECOGNIZED -> MemberState.LEAVING;
        };
    }

    /** Throws an {@link IOException} if a value is missing or out of range. */
    public static SlotReport fromProto(PlacementProtos.SlotReport proto) throws IOException {
        try {
            return new SlotReport(
                    Member.fromProto(proto.getMember()),
                    proto.getEpoch(),
                    proto.hasTable() ? SlotTable.fromProto(proto.getTable()) : SlotTable.NONE,
                    SlotInventory.fromProto(proto.getInventory()),
                    ClusterSettings.fromProto(proto.getSettingsList()),
                    proto.getClusterId(),
                    proto.getMember().getWeight() > 0 ? MemberState.UP : stateOf(proto.getDrain()),
                    MemoryReport.fromProto(proto.getMemory()),
                    proto.getDismissedList().stream().map(Identity::fromProto).collect(Collectors.toSet()));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("bad report: " + e.getMessage(), e);
        }
    }
}
