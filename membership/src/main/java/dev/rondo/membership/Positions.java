package dev.rondo.membership;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Where the slots of {@link Holdings} are in their histories: origin, term and sequence number. Only the sequence
 * numbers take space for each held slot. Immutable; any thread.
 */
final class Positions {
    private final BitSet held;
    /** The held slots with 64 bits in each word, and the number of held slots before each word. */
    private final long[] words;

    private final short[] before;
    private final long[] sequences; // of the held slots, in their order

    // The values of slots that are not held mean nothing.
    private final SlotMap<@Nullable Identity> origins;
    private final SlotMap<Long> terms;

    private Positions(BitSet held, long[] sequences, SlotMap<@Nullable Identity> origins, SlotMap<Long> terms) {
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
    static Positions of(BitSet held, IntToLongFunction sequenceOf, SlotMap<@Nullable Identity> origins) {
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
        return new Positions(held, sequences, origins, SlotMap.all(0L));
    }

    Positions withTerms(SlotMap<Long> others) {
        return new Positions(held, sequences, origins, others);
    }

    /** The held slots, as a new set. */
    BitSet held() {
        return BitSet.valueOf(words);
    }

    /** Returns -1 if the slot is not held. */
    long sequence(int slot) {
        return held.get(slot) ? sequences[heldBefore(slot)] : -1;
    }

    /** See {@link Holdings#origin} and {@link Holdings#inheritedFrom}. */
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

    /** Writes the sequence numbers, the distinct origins, runs of equal origins, and runs of equal terms. */
    void write(DataOutput out) throws IOException {
        Wire.writeVarints(out, sequences);
        List<Identity> distinct = new ArrayList<>();
        for (int first = 0; first < SlotTable.SLOTS; first = origins.end(first)) {
            Identity origin = origins.get(first);
            if (origin != null && !distinct.contains(origin)) {
                distinct.add(origin);
            }
        }
        Wire.writeVarint(out, distinct.size());
        for (Identity origin : distinct) {
            origin.write(out);
        }
        writeRuns(out, origins, origin -> distinct.indexOf(origin) + 1L);
        writeRuns(out, terms, Long::longValue);
    }

    /** Writes pairs: a count of held slots, and the number that stands for their value. */
    private <T extends @Nullable Object> void writeRuns(DataOutput out, SlotMap<T> values, ToLongFunction<T> numberOf)
            throws IOException {
        for (int first = held.nextSetBit(0); first >= 0; first = held.nextSetBit(values.end(first))) {
            Wire.writeVarint(out, heldBefore(values.end(first)) - heldBefore(first));
            Wire.writeVarint(out, numberOf.applyAsLong(values.get(first)));
        }
    }

    /**
     * Reads the positions of these slots. Takes ownership of {@code held}.
     *
     * @throws IOException when the bytes end early or are out of range
     */
    static Positions read(DataInput in, BitSet held) throws IOException {
        long[] sequences = new long[held.cardinality()];
        for (int i = 0; i < sequences.length; i++) {
            sequences[i] = Wire.readVarint(in);
        }
        int count = Wire.readBounded(in, SlotTableCodec.MAX_MEMBERS, "origins");
        @Nullable Identity[] byNumber = new Identity[1 + count]; // 0 stands for no origin
        for (int i = 1; i <= count; i++) {
            byNumber[i] = Identity.read(in);
        }
        SlotMap<@Nullable Identity> origins = readRuns(in, held, count, "origin", number -> byNumber[(int) number]);
        return new Positions(held, sequences, origins, readRuns(in, held, Long.MAX_VALUE, "term", Long::valueOf));
    }

    private static <T extends @Nullable Object> SlotMap<T> readRuns(
            DataInput in, BitSet held, long max, String what, LongFunction<T> valueOf) throws IOException {
        SlotMap.Builder<T> values = new SlotMap.Builder<>(valueOf.apply(0));
        for (int first = held.nextSetBit(0); first >= 0; ) {
            int count = Wire.readBounded(in, SlotTable.SLOTS, "slots of a run");
            long number = Wire.readVarint(in);
            if (count == 0 || number < 0 || number > max) {
                throw new StreamCorruptedException(count + " slots with " + what + " " + number);
            }
            values.from(first, valueOf.apply(number));
            first = skip(held, first, count);
        }
        return values.build();
    }

    /** The held slot that comes {@code count} held slots after {@code from}; -1 if there is none. */
    private static int skip(BitSet held, int from, int count) {
        int slot = from;
        for (int left = count; left > 0 && slot >= 0; ) {
            int skipped = Math.min(left, held.nextClearBit(slot) - slot);
            left -= skipped;
            slot = held.nextSetBit(slot + skipped);
        }
        return slot;
    }
}
