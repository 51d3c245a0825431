package dev.rondo.membership.placement.report;

import dev.rondo.membership.placement.table.SlotSetCodec;
import dev.rondo.membership.proto.PlacementProtos;
import java.util.BitSet;

/**
 * How full a node is. Immutable; any thread.
 *
 * @param limitBytes the limit for all data of the node, replicas included; 0 if it is unknown
 * @param watermarkBytes how far new replicas may fill the node
 * @param usedBytes what counts against the limit now
 * @param evicts whether keys are evicted to make room
 * @param slotSizes what the node holds of each slot, in any role
 * @param refused the slots that the node does not fetch for lack of room; must not be changed. A slot stays in this set
 *     at least until the node follows a table in which it is not an owner of the slot
 */
public record MemoryReport(
        long limitBytes, long watermarkBytes, long usedBytes, boolean evicts, SlotSizes slotSizes, BitSet refused) {

    /** For a member that is silent or runs an older release. The planner assumes that it has room. */
    public static final MemoryReport UNKNOWN = new MemoryReport(0, 0, 0, false, SlotSizes.EMPTY, new BitSet());

    private static final int TOLERANCE_DIVISOR = 32;

    /** Copies the set. */
    public MemoryReport {
        refused = (BitSet) refused.clone();
    }

    public boolean isKnown() {
        return limitBytes > 0;
    }

    /** What a full node may hold. Writes pass the limit a little, because other primaries learn of it late. */
    public long toleratedBytes() {
        return limitBytes + Math.min(limitBytes / TOLERANCE_DIVISOR, Long.MAX_VALUE - limitBytes);
    }

    PlacementProtos.Memory toProto() {
        var proto = PlacementProtos.Memory.newBuilder()
                .setLimitBytes(limitBytes)
                .setWatermarkBytes(watermarkBytes)
                .setUsedBytes(usedBytes)
                .setEvicts(evicts)
                .setRefused(SlotSetCodec.toProto(refused));
        for (int slot = 0; slot < slotSizes.end(); slot++) {
            proto.addSlotBytes(slotSizes.bytes(slot));
        }
        return proto.build();
    }

    static MemoryReport fromProto(PlacementProtos.Memory proto) {
        return new MemoryReport(
                proto.getLimitBytes(),
                proto.getWatermarkBytes(),
                proto.getUsedBytes(),
                proto.getEvicts(),
                SlotSizes.of(proto.getSlotBytesCount(), proto::getSlotBytes),
                SlotSetCodec.fromProto(proto.getRefused()));
    }
}
