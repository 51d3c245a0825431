package dev.rondo.membership.placement.report;

import dev.rondo.membership.placement.table.SlotSetCodec;
import dev.rondo.membership.proto.PlacementProtos;
import java.util.BitSet;

/**
 * How full a node is. Immutable; any thread.
 *
 * @param limitBytes the limit for all data of the node, replicas included; 0 if it is unknown
 * @param toleratedBytes what a full node may hold. Writes pass the limit a little, because primaries learn of it late
 * @param refillBytes how far the node may be filled when it returns empty: the same, unless its disk takes less
 * @param watermarkBytes how far new replicas may fill the node
 * @param usedBytes what counts against the limit now
 * @param evicts whether keys are evicted to make room
 * @param slotSizes what the node holds of each slot, in any role
 * @param refused the slots that the node does not fetch for lack of room; must not be changed. A slot stays in this set
 *     at least until the node follows a table in which it is not an owner of the slot
 */
public record MemoryReport(
        long limitBytes,
        long toleratedBytes,
        long refillBytes,
        long watermarkBytes,
        long usedBytes,
        boolean evicts,
        SlotSizes slotSizes,
        BitSet refused) {

    /** For a member that is silent. The planner assumes that it has room. */
    public static final MemoryReport UNKNOWN = new MemoryReport(0, 0, 0, 0, 0, false, SlotSizes.EMPTY, new BitSet());

    /** A change by this part of the limit between two reports is a jump. */
    private static final double JUMP = 0.05;

    /** Copies the set. */
    public MemoryReport {
        refused = (BitSet) refused.clone();
    }

    public boolean isKnown() {
        return limitBytes > 0;
    }

    /**
     * Whether the limit has changed, or much data or room has come or gone at once. The nodes then only seem to differ
     * for a while: the others will report the same FLUSHALL, and a cache will fill the heap that it has got back.
     */
    public boolean hasJumpedSince(MemoryReport earlier) {
        return limitBytes != earlier.limitBytes
                || Math.abs(usedBytes - earlier.usedBytes) > JUMP * limitBytes
                || Math.abs(watermarkBytes - earlier.watermarkBytes) > JUMP * limitBytes;
    }

    PlacementProtos.Memory toProto() {
        var proto = PlacementProtos.Memory.newBuilder()
                .setLimitBytes(limitBytes)
                .setToleratedBytes(toleratedBytes)
                .setRefillBytes(refillBytes)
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
                proto.getToleratedBytes(),
                proto.getRefillBytes(),
                proto.getWatermarkBytes(),
                proto.getUsedBytes(),
                proto.getEvicts(),
                SlotSizes.of(proto.getSlotBytesCount(), proto::getSlotBytes),
                SlotSetCodec.fromProto(proto.getRefused()));
    }
}
