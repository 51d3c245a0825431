package dev.rondo.membership.placement.table;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.PlacementProtos;
import dev.rondo.runtime.Copies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The owners of every slot at one moment, which the epoch identifies. Immutable; any thread. A lookup by slot is an
 * array read and allocates nothing. Slots with equal owners share one list.
 *
 * <p>Each slot has two lists, which are equal when nothing moves:
 *
 * <ul>
 *   <li>{@code owners}: the primary first, then the members that have a replica or must fetch one.
 *   <li>{@code target}: the owners after the current moves.
 * </ul>
 *
 * <p>Both lists name only live members. The {@link Placement} also names the nodes that are {@linkplain #away away}.
 *
 * <p>A slot without owners is <em>lost</em>: no reachable member has its data. The table remembers its last owners,
 * which may have the data on disk.
 */
public final class SlotTable {

    /** Number of slots, as in Redis Cluster. */
    public static final int SLOTS = 16384;

    /** Maximum number of replicas of a slot. */
    public static final int MAX_REPLICAS = 8;

    /** The epochs of a view begin at or above its id, shifted by this many bits, unless all slots wait. */
    public static final int COUNTER_BITS = 20;

    /** "No table yet": epoch 0, no members, every slot without an owner. */
    public static final SlotTable NONE = builder(0, List.of()).build();

    /**
     * Consecutive slots with identical owners.
     *
     * @param first the first slot
     * @param last the last slot, inclusive
     * @param owners their owners, primary first; empty when the slots are lost
     */
    public record Range(int first, int last, List<Member> owners) {}

    private final long clusterId;
    private final long epoch;
    private final List<Member> members;
    private final Map<NodeId, Member> byId;
    private final List<Member>[] owners;
    private final List<Member>[] target;
    private final BitSet born;
    /** The lost slots, by their last owners. */
    private final Map<LastOwners, BitSet> lost;

    private final MemberStates states;
    private final Placement placement;
    private final ClusterSettings settings;
    private final SlotRuns runs; // of equal owners and equal target
    private final List<Range> ranges;

    private SlotTable(
            long clusterId,
            long epoch,
            List<Member> members,
            Map<NodeId, Member> byId,
            List<Member>[] owners,
            List<Member>[] target,
            SlotRuns runs,
            BitSet born,
            Map<LastOwners, BitSet> lost,
            MemberStates states,
            Placement placement,
            ClusterSettings settings) {
        this.clusterId = clusterId;
        this.epoch = epoch;
        this.members = members;
        this.byId = byId;
        this.owners = owners;
        this.target = target;
        this.born = born;
        this.lost = lost;
        this.states = states;
        this.placement = placement;
        this.settings = settings;
        this.runs = runs;
        this.ranges = computeRanges(owners, runs);
    }

    @SuppressWarnings("ReferenceEquality")
    private static List<Range> computeRanges(List<Member>[] owners, SlotRuns runs) {
        List<Range> ranges = new ArrayList<>();
        int first = 0;
        for (int end = runs.end(0); first < SLOTS; end = runs.end(end)) {
            if (end == SLOTS || owners[end] != owners[first]) {
                ranges.add(new Range(first, end - 1, owners[first]));
                first = end;
            }
        }
        return List.copyOf(ranges);
    }

    /** The table of a single member. It owns every slot, and all slots start empty in this epoch. */
    public static SlotTable ofOne(long epoch, Member member) {
        Builder builder = builder(epoch, List.of(member));
        List<NodeId> owner = List.of(member.id());
        builder.owners(0, SLOTS, owner, owner);
        builder.born(0, SLOTS);
        return builder.build();
    }

    /** A random number that the first table of a cluster gets, and all later ones inherit; 0 if it is unknown. */
    public long clusterId() {
        return clusterId;
    }

    /** The epoch, which grows with each table; 0 = {@link #NONE}. */
    public long epoch() {
        return epoch;
    }

    /** The live members, sorted by id. */
    public List<Member> members() {
        return members;
    }

    /** The member with this id, or null. */
    public @Nullable Member member(NodeId id) {
        return byId.get(id);
    }

    /** Whether this incarnation of a node is a member. */
    public boolean contains(Identity node) {
        Member member = byId.get(node.id());
        return member != null && member.incarnation() == node.incarnation();
    }

    /** The state of any node. */
    public MemberState state(NodeId id) {
        Member member = byId.get(id);
        if (member != null) {
            return states.of(member);
        }
        return states.isExpectedBack(id) ? MemberState.AWAY : MemberState.GONE;
    }

    /** The nodes that are not among the members now, and are expected back; sorted by id. */
    public List<AwayMember> away() {
        return states.away();
    }

    MemberStates states() {
        return states;
    }

    /** Where the slots belong. */
    public Placement placement() {
        return placement;
    }

    /** Whether the slot belongs on the node. Then the node should keep its data, even while it is not an owner. */
    public boolean hasPlace(NodeId id, int slot) {
        return placement.owners(slot).contains(id);
    }

    /** The member that serves the slot, or null when the slot is lost. */
    public @Nullable Member primary(int slot) {
        List<Member> list = owners[slot];
        return list.isEmpty() ? null : list.get(0);
    }

    /** The owners, primary first; empty when the slot is lost. */
    public List<Member> owners(int slot) {
        return owners[slot];
    }

    /** The owners after the current moves; equal to {@link #owners} when no move is pending. */
    public List<Member> target(int slot) {
        return target[slot];
    }

    /** The owners of the slot; if it is lost, those that it had last. */
    public LastOwners lastOwners(int slot) {
        if (!owners[slot].isEmpty()) {
            return LastOwners.of(owners[slot], target[slot].isEmpty() ? owners[slot] : target[slot]);
        }
        for (Map.Entry<LastOwners, BitSet> each : lost.entrySet()) {
            if (each.getValue().get(slot)) {
                return each.getKey();
            }
        }
        return LastOwners.NONE;
    }

    /** The lost slots, by their last owners. Must not be changed. */
    public Map<LastOwners, BitSet> lost() {
        return lost;
    }

    /** Whether the member will serve the slot after the current moves. */
    public boolean isTargetPrimary(NodeId member, int slot) {
        List<Member> target = target(slot);
        return !target.isEmpty() && target.get(0).id().equals(member);
    }

    /** Whether {@code from} is the primary of the slot and must hand it over to {@code to}. */
    public boolean isHandover(NodeId from, NodeId to, int slot) {
        return isPrimary(from, slot) && isTargetPrimary(to, slot);
    }

    /** Whether owners and target differ: a full sync is under way, or the primary must hand over. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isMoving(int slot) {
        return owners[slot] != target[slot];
    }

    /** Whether any slot {@linkplain #isMoving is moving}. */
    public boolean hasMoves() {
        return anyRun(this::isMoving);
    }

    /**
     * The first slot after this one that has other owners or another target; {@link #SLOTS} if there is none. Most
     * tables have few such runs, so a walk through them is far cheaper than one through all slots.
     */
    public int runEnd(int slot) {
        return runs.end(slot);
    }

    /** Whether a condition holds for the first slot of any {@linkplain #runEnd run}. */
    public boolean anyRun(IntPredicate condition) {
        for (int first = 0; first < SLOTS; first = runs.end(first)) {
            if (condition.test(first)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the slot was declared empty in this epoch, because the cluster is new or lost slots were given up. Its
     * primary may then serve it without any data. The flag does not mean that the primary has no data. A table that is
     * repeated with a higher epoch may repeat the flag, and a primary that serves the slot by then keeps its data.
     */
    public boolean isBorn(int slot) {
        return born.get(slot);
    }

    /** The slots that are {@linkplain #isBorn born}. Must not be changed. */
    BitSet born() {
        return born;
    }

    /** Whether {@code id} serves the slot. */
    public boolean isPrimary(NodeId id, int slot) {
        List<Member> list = owners[slot];
        return !list.isEmpty() && list.get(0).id().equals(id);
    }

    /** Whether {@code id} is among the owners of the slot, as primary or replica. */
    public boolean isOwner(NodeId id, int slot) {
        return ownerIndex(id, slot) >= 0;
    }

    /** 0 if {@code id} is the primary of the slot, 1 or more if it is a replica, -1 if it is not an owner. */
    public int ownerIndex(NodeId id, int slot) {
        List<Member> list = owners[slot];
        for (int i = 0; i < list.size(); i++) {
            if (list.get(i).id().equals(id)) {
                return i;
            }
        }
        return -1;
    }

    /** The slots that {@code id} serves, as a new set. */
    public BitSet primarySlots(NodeId id) {
        BitSet slots = new BitSet(SLOTS);
        for (Range range : ranges) {
            if (!range.owners().isEmpty() && range.owners().get(0).id().equals(id)) {
                slots.set(range.first(), range.last() + 1);
            }
        }
        return slots;
    }

    /** Splits runs until this table says the same of all slots of a run. */
    public void split(SlotRuns others) {
        others.split(born);
        lost.values().forEach(others::split);
        others.split(runs);
    }

    /** Maximal runs of consecutive slots with identical owners, in slot order; computed once. */
    public List<Range> ranges() {
        return ranges;
    }

    /** The directives that are the same on all members. */
    public ClusterSettings settings() {
        return settings;
    }

    /** The same table with other settings. */
    public SlotTable with(ClusterSettings others) {
        return new SlotTable(
                clusterId, epoch, members, byId, owners, target, runs, born, lost, states, placement, others);
    }

    /** The same table with another {@link #clusterId} and epoch. */
    public SlotTable numbered(long newClusterId, long newEpoch) {
        return new SlotTable(
                newClusterId, newEpoch, members, byId, owners, target, runs, born, lost, states, placement, settings);
    }

    /** Whether the other table is equal except for its numbers, its settings and its born slots. */
    public boolean sameOwners(SlotTable other) {
        return members.equals(other.members)
                && states.equals(other.states)
                && placement.equals(other.placement)
                && lost.equals(other.lost)
                && !anyRun(first -> differsInRun(other, first));
    }

    /**
     * Whether the members need this table although they have the previous one. A slot that starts empty is news even
     * with the same owners: its primary has no data, and serves the slot only when it learns this.
     */
    public boolean mustBeSentAfter(SlotTable previous) {
        return !sameOwners(previous) || born.stream().anyMatch(slot -> !previous.isBorn(slot));
    }

    private boolean differsInRun(SlotTable other, int first) {
        return runEnd(first) != other.runEnd(first)
                || !owners[first].equals(other.owners[first])
                || !target[first].equals(other.target[first]);
    }

    /** The form in which the table travels and is stored. */
    public PlacementProtos.SlotTable toProto() {
        return SlotTableCodec.toProto(this);
    }

    /** Throws an {@link IOException} if a value is missing or out of range. */
    public static SlotTable fromProto(PlacementProtos.SlotTable proto) throws IOException {
        try {
            return SlotTableCodec.fromProto(proto);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("bad slot table: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (other == this) {
            return true;
        }
        return other instanceof SlotTable that
                && clusterId == that.clusterId
                && epoch == that.epoch
                && born.equals(that.born)
                && settings.equals(that.settings)
                && sameOwners(that);
    }

    @Override
    public int hashCode() {
        return Objects.hash(epoch, members, born);
    }

    @Override
    public String toString() {
        return "SlotTable[epoch=" + (epoch >>> COUNTER_BITS) + "." + (epoch & ((1L << COUNTER_BITS) - 1)) + ", members="
                + members.size() + ", ranges=" + ranges.size() + "]";
    }

    /** Starts a table with these members. A slot without owners is lost. */
    public static Builder builder(long epoch, Collection<Member> members) {
        return new Builder(epoch, members);
    }

    /** Collects the owners of every slot. Not thread-safe. */
    public static final class Builder {

        private final long epoch;
        private final List<Member> members;
        private final Map<NodeId, Member> byId = new LinkedHashMap<>();
        private final Map<List<NodeId>, List<Member>> interned = new HashMap<>();
        private final List<Member>[] owners = emptyLists();
        private final List<Member>[] target = emptyLists();
        private final BitSet born = new BitSet(SLOTS);
        private final Map<LastOwners, BitSet> lost = new LinkedHashMap<>();
        private final SlotRuns pieces = new SlotRuns(); // as they were set; neighbours may be equal
        private MemberStates states = MemberStates.NONE;
        private Placement placement = Placement.NONE;
        private List<NodeId> lastIds = List.of();
        private List<Member> lastMembers = List.of();

        private Builder(long epoch, Collection<Member> members) {
            this.epoch = epoch;
            this.members =
                    members.stream().sorted(Comparator.comparing(Member::id)).toList();
            for (Member member : this.members) {
                if (byId.put(member.id(), member) != null) {
                    throw new IllegalArgumentException("two members with id " + member.id());
                }
            }
            interned.put(List.of(), List.of());
        }

        private static List<Member>[] emptyLists() {
            @SuppressWarnings({"unchecked", "rawtypes"})
            List<Member>[] lists = new List[SLOTS];
            SlotRuns.fill(lists, 0, SLOTS, List.of());
            return lists;
        }

        /** Sets which nodes are stopping, unfit or away. */
        public Builder states(MemberStates value) {
            states = value;
            return this;
        }

        /** Sets where the slots belong. */
        public Builder placement(Placement value) {
            placement = value;
            return this;
        }

        /** Sets owners and target of the slot to the same list. */
        public Builder owners(int slot, List<NodeId> ids) {
            return owners(slot, ids, ids);
        }

        /**
         * Sets owners and target of the slot, primary first.
         *
         * @throws IllegalArgumentException if an id is not a member or occurs twice in a list
         */
        public Builder owners(int slot, List<NodeId> ids, List<NodeId> targetIds) {
            owners(slot, slot + 1, ids, targetIds);
            return this;
        }

        /** The same for the slots from {@code first} to {@code end - 1}. */
        public void owners(int first, int end, List<NodeId> ids, List<NodeId> targetIds) {
            SlotRuns.fill(owners, first, end, intern(ids));
            SlotRuns.fill(target, first, end, intern(targetIds));
            pieces.split(first);
            pieces.split(end);
        }

        /** Marks the slot as declared empty in this epoch. */
        public Builder born(int slot) {
            born.set(slot);
            return this;
        }

        /** The same for the slots from {@code first} to {@code end - 1}. */
        public void born(int first, int end) {
            born.set(first, end);
        }

        /** The same for a set of slots. */
        void born(BitSet slots) {
            born.or(slots);
        }

        /** Sets the last owners of a slot without owners. They need not be members. */
        public Builder lost(int slot, LastOwners lastOwners) {
            if (!lastOwners.ids().isEmpty()) {
                lost.computeIfAbsent(lastOwners, last -> new BitSet()).set(slot);
            }
            return this;
        }

        @SuppressWarnings("ReferenceEquality")
        private List<Member> intern(List<NodeId> ids) {
            if (ids != lastIds) { // adjacent slots often share a list
                lastMembers = membersOf(ids);
                lastIds = ids;
            }
            return lastMembers;
        }

        private List<Member> membersOf(List<NodeId> ids) {
            List<Member> known = interned.get(ids);
            if (known != null) {
                return known;
            }
            List<Member> list = new ArrayList<>(ids.size());
            for (NodeId id : ids) {
                Member member = byId.get(id);
                if (member == null || list.contains(member)) {
                    throw new IllegalArgumentException((member == null ? "not a member: " : "owner twice: ") + id);
                }
                list.add(member);
            }
            List<Member> shared = List.copyOf(list);
            interned.put(List.copyOf(ids), shared);
            return shared;
        }

        /** The finished table; the builder must not be used afterwards. */
        @SuppressWarnings("ReferenceEquality")
        public SlotTable build() {
            SlotRuns runs = new SlotRuns();
            for (int first = pieces.end(0); first < SLOTS; first = pieces.end(first)) {
                if (owners[first] != owners[first - 1] || target[first] != target[first - 1]) {
                    runs.split(first);
                }
            }
            return new SlotTable(
                    0,
                    epoch,
                    members,
                    Copies.mapOf(byId),
                    owners,
                    target,
                    runs,
                    born,
                    lost,
                    states,
                    placement,
                    ClusterSettings.NONE);
        }
    }
}
