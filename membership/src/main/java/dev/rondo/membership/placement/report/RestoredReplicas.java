package dev.rondo.membership.placement.report;

import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotSetCodec;
import dev.rondo.membership.proto.PlacementProtos;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntToLongFunction;

/**
 * The replicas of a node that were complete once, while other nodes may have newer ones on their disks. Most are from
 * the node's own disk. Immutable; any thread.
 *
 * <p>Each replica has the version and the sequence number of its last change. In the history of a slot, versions never
 * decrease, whatever node is the primary. So replicas from different disks can be compared. Changes without a client's
 * write, such as expiry, only have a new sequence number.
 */
public final class RestoredReplicas {
    /** No replicas. */
    public static final RestoredReplicas NONE = new RestoredReplicas(new BitSet(), new long[0], new long[0]);

    private final BitSet slots;
    private final long[] versions; // by slot, up to the last one
    private final long[] sequences;

    private RestoredReplicas(BitSet slots, long[] versions, long[] sequences) {
        this.slots = slots;
        this.versions = versions;
        this.sequences = sequences;
    }

    /**
     * Takes replicas of these slots.
     *
     * @param versionOf returns the version of the last write; called once for each slot
     * @param sequenceOf returns the sequence number of the last change; called once for each slot
     */
    public static RestoredReplicas of(BitSet slots, IntToLongFunction versionOf, IntToLongFunction sequenceOf) {
        if (slots.isEmpty()) {
            return NONE;
        }
        BitSet copy = (BitSet) slots.clone();
        long[] versions = new long[copy.length()];
        long[] sequences = new long[copy.length()];
        copy.stream().forEach(slot -> {
            versions[slot] = versionOf.applyAsLong(slot);
            sequences[slot] = sequenceOf.applyAsLong(slot);
        });
        return new RestoredReplicas(copy, versions, sequences);
    }

    /** Whether there is a replica of the slot. */
    public boolean has(int slot) {
        return slots.get(slot);
    }

    /** Compares the replicas of a slot that two nodes have; positive if this one is newer, 0 if both are equal. */
    public int compare(RestoredReplicas other, int slot) {
        int order = Long.compare(versions[slot], other.versions[slot]);
        return order == 0 ? Long.compare(sequences[slot], other.sequences[slot]) : order;
    }

    PlacementProtos.RestoredSlots toProto() {
        var proto = PlacementProtos.RestoredSlots.newBuilder().setSlots(SlotSetCodec.toProto(slots));
        slots.stream().forEach(slot -> proto.addVersions(versions[slot]).addSequences(sequences[slot]));
        return proto.build();
    }

    static RestoredReplicas fromProto(PlacementProtos.RestoredSlots proto) {
        BitSet slots = SlotSetCodec.fromProto(proto.getSlots());
        int[] ascending = slots.stream().toArray();
        return of(
                slots,
                slot -> proto.getVersions(Arrays.binarySearch(ascending, slot)),
                slot -> proto.getSequences(Arrays.binarySearch(ascending, slot)));
    }

    /** Splits runs until each has either only restored replicas or none. */
    void split(SlotRuns runs) {
        runs.split(slots);
    }
}
