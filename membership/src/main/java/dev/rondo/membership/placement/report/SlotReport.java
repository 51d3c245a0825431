package dev.rondo.membership.placement.report;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.PlacementProtos;
import java.io.IOException;
import java.util.BitSet;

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
 */
public record SlotReport(
        Member member,
        long epoch,
        SlotTable table,
        SlotInventory slotInventory,
        ClusterSettings settings,
        long clusterId) {

    /** A report without the cluster's directives and id. */
    public SlotReport(Member member, long epoch, SlotTable table, SlotInventory slotInventory) {
        this(member, epoch, table, slotInventory, ClusterSettings.NONE, 0);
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
                .setClusterId(clusterId);
        if (table.epoch() != 0) {
            proto.setTable(table.toProto());
        }
        return proto.build();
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
                    proto.getClusterId());
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("bad report: " + e.getMessage(), e);
        }
    }
}
