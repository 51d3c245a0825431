package dev.rondo.membership;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What one node holds at one moment. Immutable; any thread.
 *
 * <p>Each slot that the node holds is in one of these sets:
 *
 * <ul>
 *   <li><b>primary</b>: the node serves the slot.
 *   <li><b>in sync</b>: the node has a complete copy.
 *   <li><b>outdated</b>: the node has a copy that was complete once. Nobody keeps it up to date, and it lacks only the
 *       writes since then.
 *   <li><b>unmerged</b>: the node has lost the slot to another primary, and has not sent its entries to that primary
 *       yet.
 * </ul>
 *
 * <p>Each held slot has a sequence number. Each copy has an origin, which is its primary, and a term. For the slots
 * that the node serves, the followers are the members that have reported a complete copy to it. The node may also keep
 * stale copies, which can soon be made complete, and {@link RestoredCopies} from its disk.
 */
public final class Holdings {

    /** Nothing held. */
    public static final Holdings NONE = of(new BitSet(), new BitSet(), slot -> 0);

    private static final short NOBODY = -1;

    private final BitSet primary;
    private final BitSet inSync;
    private final BitSet outdated;
    private final BitSet unmerged;
    private final BitSet stale;
    private final @Nullable Map<Identity, BitSet> followers;
    private final RestoredCopies restored;
    /** The held slots with 64 bits in each word, and the number of held slots before each word. */
    private final long[] held;

    private final short[] before;
    /** The sequence number and the index of the origin for each held slot, in ascending order of the slots. */
    private final long[] seqs;

    private final short[] origins;
    private final List<Identity> incarnations;
    /** The term of each held slot, in the same order. */
    private final long[] terms;

    private Holdings(
            BitSet primary,
            BitSet inSync,
            BitSet outdated,
            BitSet unmerged,
            IntToLongFunction seqOf,
            IntFunction<@Nullable Identity> originOf) {
        BitSet all = (BitSet) primary.clone();
        all.or(inSync);
        all.or(outdated);
        all.or(unmerged);
        if (all.length() > SlotTable.SLOTS) {
            throw new IllegalArgumentException("slot out of range: " + (all.length() - 1));
        }
        this.primary = primary;
        this.inSync = inSync;
        this.outdated = outdated;
        this.unmerged = unmerged;
        this.stale = new BitSet();
        this.followers = null;
        this.restored = RestoredCopies.NONE;
        this.held = all.toLongArray();
        this.before = new short[held.length];
        for (int word = 1; word < held.length; word++) {
            before[word] = (short) (before[word - 1] + Long.bitCount(held[word - 1]));
        }
        this.seqs = new long[all.cardinality()];
        this.origins = new short[seqs.length];
        this.terms = new long[seqs.length];
        Map<Identity, Short> indexes = new HashMap<>();
        List<Identity> distinct = new ArrayList<>();
        int i = 0;
        @Nullable Identity last = null; // most copies have one of a few origins, and equal ones are adjacent
        short lastIndex = NOBODY;
        for (int slot = all.nextSetBit(0); slot >= 0; slot = all.nextSetBit(slot + 1)) {
            seqs[i] = seqOf.applyAsLong(slot);
            Identity origin = inSync.get(slot) || outdated.get(slot) ? originOf.apply(slot) : null;
            if (origin != null && !origin.equals(last)) {
                last = origin;
                lastIndex = indexes.computeIfAbsent(origin, life -> {
                    distinct.add(life);
                    return (short) (distinct.size() - 1);
                });
            }
            origins[i] = origin == null ? NOBODY : lastIndex;
            i++;
        }
        this.incarnations = List.copyOf(distinct);
    }

    private Holdings(
            Holdings held,
            BitSet stale,
            @Nullable Map<Identity, BitSet> followers,
            RestoredCopies restored,
            long[] terms) {
        this.primary = held.primary;
        this.inSync = held.inSync;
        this.outdated = held.outdated;
        this.unmerged = held.unmerged;
        this.stale = stale;
        this.followers = followers;
        this.restored = restored;
        this.held = held.held;
        this.before = held.before;
        this.seqs = held.seqs;
        this.origins = held.origins;
        this.incarnations = held.incarnations;
        this.terms = terms;
    }

    /** Creates holdings without outdated or unmerged slots, and with unknown origins. */
    public static Holdings of(BitSet primary, BitSet inSync, IntToLongFunction seqOf) {
        return of(primary, inSync, new BitSet(), new BitSet(), seqOf, slot -> null);
    }

    /**
     * Creates holdings from copies of the sets. A slot in several sets counts for the first one.
     *
     * @param primary slots that the node serves
     * @param inSync slots with a complete in-sync copy as replica
     * @param outdated slots with a copy that was complete once and has not changed since
     * @param unmerged slots that were lost to another primary, which does not have the entries of this node yet
     * @param seqOf returns the sequence number of a held slot; called once for each
     * @param originOf returns the primary that a copy follows or followed last; called once for each copy; may return
     *     null
     */
    public static Holdings of(
            BitSet primary,
            BitSet inSync,
            BitSet outdated,
            BitSet unmerged,
            IntToLongFunction seqOf,
            IntFunction<@Nullable Identity> originOf) {
        BitSet serving = (BitSet) primary.clone();
        BitSet copies = without(inSync, serving);
        BitSet former = without(outdated, serving, copies);
        BitSet remains = without(unmerged, serving, copies, former);
        return new Holdings(serving, copies, former, remains, seqOf, originOf);
    }

    private static BitSet without(BitSet slots, BitSet... others) {
        BitSet rest = (BitSet) slots.clone();
        for (BitSet each : others) {
            rest.andNot(each);
        }
        return rest;
    }

    /** The same with stale copies of these slots. Held slots are ignored, unless their copy is outdated. */
    public Holdings withStale(BitSet copies) {
        return new Holdings(this, without(copies, primary, inSync, unmerged), followers, restored, terms);
    }

    /** The same with followers: for each member, the served slots of which it has a complete copy. */
    public Holdings withFollowers(Map<Identity, BitSet> slotsOf) {
        Map<Identity, BitSet> copy = new HashMap<>();
        slotsOf.forEach((member, slots) -> copy.put(member, (BitSet) slots.clone()));
        return new Holdings(this, stale, copy, restored, terms);
    }

    /** The same with copies from the node's disk, which may also be stale or outdated copies. */
    public Holdings withRestored(RestoredCopies copies) {
        return new Holdings(this, stale, followers, copies, terms);
    }

    /** The same with the {@linkplain #term terms} of the copies. The function is called once for each held slot. */
    public Holdings withTerms(IntToLongFunction termOf) {
        long[] epochs = new long[seqs.length];
        BitSet all = held();
        int at = 0;
        for (int slot = all.nextSetBit(0); slot >= 0; slot = all.nextSetBit(slot + 1)) {
            epochs[at++] = termOf.applyAsLong(slot);
        }
        return new Holdings(this, stale, followers, restored, epochs);
    }

    /** The copies from the node's disk that nobody has compared with others yet. */
    public RestoredCopies restored() {
        return restored;
    }

    /** Whether the node serves the slot as primary. */
    public boolean isPrimary(int slot) {
        return primary.get(slot);
    }

    /** Whether the node has a complete in-sync copy of the slot as replica. */
    public boolean isInSync(int slot) {
        return inSync.get(slot);
    }

    /**
     * Whether a member has a complete copy of a slot that this node serves and keeps up to date; also true if the
     * followers are unknown. The member's own report may be out of date: the primary may have changed since, or may
     * have given up the member.
     */
    public boolean isFollowedBy(Identity member, int slot) {
        if (followers == null) {
            return true;
        }
        BitSet slots = followers.get(member);
        return slots != null && slots.get(slot);
    }

    /**
     * Whether the node's copy of the slot was complete once, and has neither changed nor been kept up to date since.
     */
    public boolean isOutdated(int slot) {
        return outdated.get(slot);
    }

    /**
     * Whether the node has lost the slot to another primary and still holds entries that this primary does not have.
     */
    public boolean isUnmerged(int slot) {
        return unmerged.get(slot);
    }

    /** Whether the node keeps a stale copy of the slot. */
    public boolean isStale(int slot) {
        return stale.get(slot);
    }

    /** The slots served, as a new set. */
    public BitSet primary() {
        return (BitSet) primary.clone();
    }

    /** The slots held in sync as replica, as a new set. */
    public BitSet inSync() {
        return (BitSet) inSync.clone();
    }

    /** The slots that are primary, in sync, outdated or unmerged, as a new set. */
    public BitSet held() {
        return BitSet.valueOf(held);
    }

    /** The sequence number of a held slot; -1 when the slot is not held. */
    public long seq(int slot) {
        int at = find(slot);
        return at < 0 ? -1 : seqs[at];
    }

    /** The primary that the node's copy of the slot comes from; null if there is no copy or the primary is unknown. */
    public @Nullable Identity origin(int slot) {
        int at = find(slot);
        return at < 0 || origins[at] == NOBODY ? null : incarnations.get(origins[at]);
    }

    /**
     * The epoch of the table that made the origin of a copy the primary; 0 if it is unknown. While the node waits for
     * the answer to a handover, this is the table that ordered the handover.
     */
    public long term(int slot) {
        int at = find(slot);
        return at < 0 ? 0 : terms[at];
    }

    /** Splits runs until their slots differ only in their positions: terms, sequence numbers and versions. */
    void split(SlotRuns runs) {
        List.of(primary, inSync, outdated, unmerged, stale).forEach(runs::split);
        if (followers != null) {
            followers.values().forEach(runs::split);
        }
        restored.split(runs);
        BitSet all = held();
        int at = 0;
        for (int slot = all.nextSetBit(0); slot >= 0; slot = all.nextSetBit(slot + 1), at++) {
            if (at > 0 && origins[at] != origins[at - 1]) {
                runs.split(slot);
            }
        }
    }

    /** The index of a slot among the held ones; -1 if it is not held. */
    private int find(int slot) {
        int word = slot >>> 6;
        long bit = 1L << slot;
        return word < held.length && (held[word] & bit) != 0
                ? before[word] + Long.bitCount(held[word] & (bit - 1))
                : -1;
    }

    /**
     * Writes the compact binary form, in this order:
     *
     * <ul>
     *   <li>the sets as run lengths;
     *   <li>the sequence number of each held slot;
     *   <li>the distinct origins, and runs of slots with the same origin;
     *   <li>runs of slots with the same term;
     *   <li>the copies from the disk;
     *   <li>the number of followers plus 1, and the followers; or 0 if they are unknown.
     * </ul>
     */
    public void write(DataOutput out) throws IOException {
        Wire.writeBits(out, primary, SlotTable.SLOTS);
        Wire.writeBits(out, inSync, SlotTable.SLOTS);
        Wire.writeBits(out, outdated, SlotTable.SLOTS);
        Wire.writeBits(out, unmerged, SlotTable.SLOTS);
        Wire.writeBits(out, stale, SlotTable.SLOTS);
        for (long seq : seqs) {
            Wire.writeVarint(out, seq);
        }
        Wire.writeVarint(out, incarnations.size());
        for (Identity life : incarnations) {
            life.write(out);
        }
        writeRuns(out, at -> origins[at] + 1L);
        writeRuns(out, at -> terms[at]);
        restored.write(out);
        writeFollowers(out);
    }

    /** Writes a number for each held slot, as pairs of a count and a number. */
    private void writeRuns(DataOutput out, IntToLongFunction numberAt) throws IOException {
        for (int from = 0; from < seqs.length; ) {
            long number = numberAt.applyAsLong(from);
            int to = from + 1;
            while (to < seqs.length && numberAt.applyAsLong(to) == number) {
                to++;
            }
            Wire.writeVarint(out, to - from);
            Wire.writeVarint(out, number);
            from = to;
        }
    }

    private void writeFollowers(DataOutput out) throws IOException {
        if (followers == null) {
            Wire.writeVarint(out, 0);
            return;
        }
        Wire.writeVarint(out, followers.size() + 1L);
        for (Map.Entry<Identity, BitSet> each : followers.entrySet()) {
            each.getKey().write(out);
            Wire.writeBits(out, each.getValue(), SlotTable.SLOTS);
        }
    }

    /**
     * Reads the binary form.
     *
     * @throws IOException when the bytes end early or are out of range
     */
    public static Holdings read(DataInput in) throws IOException {
        BitSet primary = Wire.readBits(in, SlotTable.SLOTS);
        BitSet inSync = Wire.readBits(in, SlotTable.SLOTS);
        BitSet outdated = Wire.readBits(in, SlotTable.SLOTS);
        BitSet unmerged = Wire.readBits(in, SlotTable.SLOTS);
        BitSet stale = Wire.readBits(in, SlotTable.SLOTS);
        BitSet held = (BitSet) primary.clone();
        held.or(inSync);
        held.or(outdated);
        held.or(unmerged);
        long[] seqs = new long[SlotTable.SLOTS];
        for (int slot = held.nextSetBit(0); slot >= 0; slot = held.nextSetBit(slot + 1)) {
            seqs[slot] = Wire.readVarint(in);
        }
        IntFunction<@Nullable Identity> origins = readOrigins(in, held);
        long[] terms = readRuns(in, held, Long.MAX_VALUE, "term");
        Holdings holdings = of(primary, inSync, outdated, unmerged, slot -> seqs[slot], origins)
                .withTerms(slot -> terms[slot])
                .withStale(stale)
                .withRestored(RestoredCopies.read(in));
        int members = Wire.readBounded(in, SlotTableCodec.MAX_MEMBERS + 1, "followers") - 1;
        if (members < 0) {
            return holdings;
        }
        Map<Identity, BitSet> followers = new HashMap<>();
        for (int i = 0; i < members; i++) {
            followers.put(Identity.read(in), Wire.readBits(in, SlotTable.SLOTS));
        }
        return holdings.withFollowers(followers);
    }

    private static IntFunction<@Nullable Identity> readOrigins(DataInput in, BitSet held) throws IOException {
        Identity[] incarnations = new Identity[Wire.readBounded(in, SlotTableCodec.MAX_MEMBERS, "lives")];
        for (int i = 0; i < incarnations.length; i++) {
            incarnations[i] = Identity.read(in);
        }
        long[] numbers = readRuns(in, held, incarnations.length, "origin");
        return slot -> numbers[slot] == 0 ? null : incarnations[(int) numbers[slot] - 1];
    }

    /** Reads what {@link #writeRuns} has written. Returns the numbers by slot. */
    private static long[] readRuns(DataInput in, BitSet held, long max, String what) throws IOException {
        long[] numbers = new long[SlotTable.SLOTS];
        int slot = held.nextSetBit(0);
        while (slot >= 0) {
            int run = Wire.readBounded(in, SlotTable.SLOTS, "slots of one " + what);
            long number = Wire.readVarint(in);
            if (run == 0 || number < 0 || number > max) {
                throw new StreamCorruptedException(run + " slots with " + what + " " + number);
            }
            for (int i = 0; i < run && slot >= 0; i++) {
                numbers[slot] = number;
                slot = held.nextSetBit(slot + 1);
            }
        }
        return numbers;
    }
}
