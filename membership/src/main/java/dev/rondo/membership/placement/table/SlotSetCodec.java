package dev.rondo.membership.placement.table;

import dev.rondo.membership.proto.PlacementProtos;
import java.util.BitSet;
import java.util.Objects;

/** Converts sets of slots to and from their protobuf message. Stateless; any thread. */
public final class SlotSetCodec {

    private SlotSetCodec() {}

    public static PlacementProtos.SlotSet toProto(BitSet slots) {
        var proto = PlacementProtos.SlotSet.newBuilder();
        int end = 0;
        for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(end)) {
            proto.addRunLengths(first - end);
            end = slots.nextClearBit(first);
            proto.addRunLengths(end - first);
        }
        return proto.build();
    }

    public static BitSet fromProto(PlacementProtos.SlotSet proto) {
        BitSet slots = new BitSet();
        int first = 0;
        for (int run = 0; run < proto.getRunLengthsCount(); run++) {
            int length = proto.getRunLengths(run);
            Objects.checkFromIndexSize(first, length, SlotTable.SLOTS);
            slots.set(first, first + length, run % 2 == 1);
            first += length;
        }
        return slots;
    }
}
