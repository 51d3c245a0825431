package dev.rondo.membership;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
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
public final class RestoredCopies {
    /** No replicas. */
    public static final RestoredCopies NONE = new RestoredCopies(new BitSet(), new long[0], new long[0]);

    private final BitSet slots;
    private final long[] versions; // by slot, up to the last one
    private final long[] sequences;

    private RestoredCopies(BitSet slots, long[] versions, long[] sequences) {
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
    public static RestoredCopies of(BitSet slots, IntToLongFunction versionOf, IntToLongFunction sequenceOf) {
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
        return new RestoredCopies(copy, versions, sequences);
    }

    /** Whether there is a replica of the slot. */
    public boolean has(int slot) {
        return slots.get(slot);
    }

    /** Compares the replicas of a slot that two nodes have; positive if this one is newer, 0 if both are equal. */
    int compare(RestoredCopies other, int slot) {
        int order = Long.compare(versions[slot], other.versions[slot]);
        return order == 0 ? Long.compare(sequences[slot], other.sequences[slot]) : order;
    }

    /** Writes the slots as run lengths, and the position of each. */
    void write(DataOutput out) throws IOException {
        Wire.writeBits(out, slots, SlotTable.SLOTS);
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            Wire.writeVarint(out, versions[slot]);
            Wire.writeVarint(out, sequences[slot]);
        }
    }

    /**
     * Reads the binary form.
     *
     * @throws IOException when the bytes end early or are out of range
     */
    static RestoredCopies read(DataInput in) throws IOException {
        BitSet slots = Wire.readBits(in, SlotTable.SLOTS);
        long[] versions = new long[slots.length()];
        long[] sequences = new long[slots.length()];
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            versions[slot] = Wire.readVarint(in);
            sequences[slot] = Wire.readVarint(in);
        }
        return slots.isEmpty() ? NONE : new RestoredCopies(slots, versions, sequences);
    }

    /** Splits runs until each has either only restored replicas or none. */
    void split(SlotRuns runs) {
        runs.split(slots);
    }
}
