package dev.rondo.membership.placement.report;

import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.PlacementProtos;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Where the slots of {@link SlotInventory} are in their histories: origin, term and sequence number. Only the sequence
 * numbers take space for each held slot. Immutable; any thread.
 */
final class ReplicaPositions {
    private final BitSet held;
    /** The held slots with 64 bits in each word, and the number of held slots before each word. */
    private final long[] words;

    private final short[] before;
    private final long[] sequences; // of the held slots, in their order

    // The values of slots that are not held mean nothing.
    private final SlotMap<@Nullable Identity> origins;
    private final SlotMap<Long> terms;

    private ReplicaPositions(BitSet held, long[] sequences, SlotMap<@Nullable Identity> origins, SlotMap<Long> terms) {
        this.held = held;
        this.sequences = sequences;
        this.origins = origins;
        this.terms = terms;
        this.words = held.toLongArray();
        this.before = new short[words.length];
        for (int word = 1; word < words.length; word++) {
            before[word] = (short) (before[word - 1] + Long.bitCount(words[word - 1]));
        }
    }

    /** Creates positions with unknown terms. Takes ownership of {@code held}. */
    static ReplicaPositions of(BitSet held, IntToLongFunction sequenceOf, SlotMap<@Nullable Identity> origins) {
        if (held.length() > SlotTable.SLOTS) {
            throw new IllegalArgumentException("slot out of range: " + (held.length() - 1));
        }
        long[] sequences = new long[held.cardinality()];
        int at = 0;
        for (int first = held.nextSetBit(0); first >= 0; ) {
            int end = held.nextClearBit(first);
            for (int slot = first; slot < end; slot++) {
                sequences[at++] = sequenceOf.applyAsLong(slot);
            }
            first = held.nextSetBit(end);
        }
        return new ReplicaPositions(held, sequences, origins, SlotMap.all(0L));
    }

    ReplicaPositions withTerms(SlotMap<Long> others) {
        return new ReplicaPositions(held, sequences, origins, others);
    }

    /** The held slots, as a new set. */
    BitSet held() {
        return BitSet.valueOf(words);
    }

    /** Returns -1 if the slot is not held. */
    long sequence(int slot) {
        return held.get(slot) ? sequences[heldBefore(slot)] : -1;
    }

    /** See {@link SlotInventory#origin} and {@link SlotInventory#inheritedFrom}. */
    @Nullable Identity origin(int slot) {
        return origins.get(slot);
    }

    /** Returns 0 if the slot is not held. */
    long term(int slot) {
        return held.get(slot) ? terms.get(slot) : 0;
    }

    /** Splits runs until all slots of each have the same origin and term. */
    void split(SlotRuns runs) {
        origins.split(runs);
        terms.split(runs);
    }

    private int heldBefore(int slot) {
        int word = slot >>> 6;
        return word < words.length ? before[word] + Long.bitCount(words[word] & ((1L << slot) - 1)) : sequences.length;
    }

    PlacementProtos.Positions toProto() {
        var proto = PlacementProtos.Positions.newBuilder();
        Arrays.stream(sequences).forEach(proto::addSequences);
        SlotRuns runs = new SlotRuns();
        split(runs);
        for (int first = held.nextSetBit(0); first >= 0; first = held.nextSetBit(runs.end(first))) {
            var run = PlacementProtos.Positions.Run.newBuilder()
                    .setFirstSlot(first)
                    .setTerm(terms.get(first));
            Identity origin = origins.get(first);
            proto.addRuns(origin == null ? run : run.setOrigin(origin.toProto()));
        }
        return proto.build();
    }

    /** Takes ownership of {@code held}. */
    @SuppressWarnings("NullAway") // it does not see the @Nullable of a type argument
    static ReplicaPositions fromProto(PlacementProtos.Positions proto, BitSet held) {
        long[] sequences = new long[held.cardinality()];
        Arrays.setAll(sequences, proto::getSequences);
        SlotMap.Builder<@Nullable Identity> origins = new SlotMap.Builder<>(null);
        SlotMap.Builder<Long> terms = new SlotMap.Builder<>(0L);
        for (PlacementProtos.Positions.Run run : proto.getRunsList()) {
            origins.from(run.getFirstSlot(), run.hasOrigin() ? Identity.fromProto(run.getOrigin()) : null);
            terms.from(run.getFirstSlot(), run.getTerm());
        }
        return new ReplicaPositions(held, sequences, origins.build(), terms.build());
    }
}
