package dev.rondo.membership.placement.report;

import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotSetCodec;
import dev.rondo.membership.proto.PlacementProtos;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What one node holds at one moment. Immutable; any thread.
 *
 * <p>Each slot that the node holds is in one of these sets:
 *
 * <ul>
 *   <li><b>primary</b>: the node serves the slot.
 *   <li><b>in sync</b>: the node has a complete replica.
 *   <li><b>outdated</b>: the node has a replica that was complete once. Nobody keeps it up to date, and it lacks only
 *       the writes since then.
 *   <li><b>unmerged</b>: the node has lost the slot to another primary, and has not sent its entries to that primary
 *       yet.
 * </ul>
 *
 * <p>Each held slot has a sequence number. Each replica has an origin, which is its primary, and a term. For the slots
 * that the node serves, the followers are the members that have reported a complete replica to it. The node may also
 * keep stale replicas, which can soon be made complete, and {@link RestoredReplicas} from its disk.
 */
public final class SlotInventory {

    /** Nothing held. */
    public static final SlotInventory NONE = of(new BitSet(), new BitSet(), slot -> 0);

    private final BitSet primary;
    private final BitSet inSync;
    private final BitSet outdated;
    private final BitSet unmerged;
    private final BitSet stale;
    private final @Nullable Map<Identity, BitSet> followers;
    private final RestoredReplicas restored;
    private final ReplicaPositions positions;
    private final boolean onlyAcknowledged;

    private SlotInventory(BitSet primary, BitSet inSync, BitSet outdated, BitSet unmerged, ReplicaPositions positions) {
        this.primary = (BitSet) primary.clone();
        this.inSync = without(inSync, primary);
        this.outdated = without(outdated, primary, inSync);
        this.unmerged = without(unmerged, primary, inSync, outdated);
        this.stale = new BitSet();
        this.followers = null;
        this.restored = RestoredReplicas.NONE;
        this.onlyAcknowledged = false;
        this.positions = positions;
    }

    private SlotInventory(
            SlotInventory held,
            BitSet stale,
            @Nullable Map<Identity, BitSet> followers,
            RestoredReplicas restored,
            ReplicaPositions positions,
            boolean onlyAcknowledged) {
        this.primary = held.primary;
        this.inSync = held.inSync;
        this.outdated = held.outdated;
        this.unmerged = held.unmerged;
        this.stale = stale;
        this.followers = followers;
        this.restored = restored;
        this.onlyAcknowledged = onlyAcknowledged;
        this.positions = positions;
    }

    /** Creates an inventory without outdated or unmerged slots, and with unknown origins. */
    @SuppressWarnings("NullAway") // it does not see the @Nullable of a type argument
    public static SlotInventory of(BitSet primary, BitSet inSync, IntToLongFunction seqOf) {
        return of(primary, inSync, new BitSet(), new BitSet(), seqOf, SlotMap.all(null));
    }

    /**
     * Creates an inventory from copies of the sets. A slot in several sets counts for the first one.
     *
     * @param primary slots that the node serves
     * @param inSync slots with a complete in-sync replica
     * @param outdated slots with a replica that was complete once and has not changed since
     * @param unmerged slots that were lost to another primary, which does not have the entries of this node yet
     * @param seqOf returns the sequence number of a held slot; called once for each
     * @param origins the primary that each replica follows or followed last; null if it is unknown
     */
    public static SlotInventory of(
            BitSet primary,
            BitSet inSync,
            BitSet outdated,
            BitSet unmerged,
            IntToLongFunction seqOf,
            SlotMap<@Nullable Identity> origins) {
        return new SlotInventory(
                primary,
                inSync,
                outdated,
                unmerged,
                ReplicaPositions.of(union(primary, inSync, outdated, unmerged), seqOf, origins));
    }

    private static BitSet union(BitSet... sets) {
        BitSet all = new BitSet();
        for (BitSet each : sets) {
            all.or(each);
        }
        return all;
    }

    private static BitSet without(BitSet slots, BitSet... others) {
        BitSet rest = (BitSet) slots.clone();
        for (BitSet each : others) {
            rest.andNot(each);
        }
        return rest;
    }

    /** The same with stale replicas of these slots. Held slots are ignored, unless their replica is outdated. */
    public SlotInventory withStale(BitSet replicas) {
        return new SlotInventory(
                this, without(replicas, primary, inSync, unmerged), followers, restored, positions, onlyAcknowledged);
    }

    /** The same with followers: for each member, the served slots of which it has a complete replica. */
    public SlotInventory withFollowers(Map<Identity, BitSet> slotsOf) {
        Map<Identity, BitSet> copy = new HashMap<>();
        slotsOf.forEach((member, slots) -> copy.put(member, (BitSet) slots.clone()));
        return new SlotInventory(this, stale, copy, restored, positions, onlyAcknowledged);
    }

    /** The same with replicas from the node's disk, which may also be stale or outdated replicas. */
    public SlotInventory withRestored(RestoredReplicas replicas) {
        return new SlotInventory(this, stale, followers, replicas, positions, onlyAcknowledged);
    }

    /** The same with the {@linkplain #term terms} of the replicas. */
    public SlotInventory withTerms(SlotMap<Long> terms) {
        return new SlotInventory(this, stale, followers, restored, positions.withTerms(terms), onlyAcknowledged);
    }

    /** The same with an answer for {@link #countsOnlyAcknowledged}. */
    public SlotInventory withOnlyAcknowledged(boolean yes) {
        return new SlotInventory(this, stale, followers, restored, positions, yes);
    }

    /** Whether writes need a replica's confirmation, and all positions end at the last write that may have one. */
    public boolean countsOnlyAcknowledged() {
        return onlyAcknowledged;
    }

    /**
     * For a slot that the node serves alone, without having acknowledged a write: the primary that its data comes from.
     * Otherwise null. Only meaningful if {@link #countsOnlyAcknowledged}.
     */
    public @Nullable Identity inheritedFrom(int slot) {
        return primary.get(slot) ? positions.origin(slot) : null;
    }

    /** The replicas from the node's disk that nobody has compared with others yet. */
    public RestoredReplicas restored() {
        return restored;
    }

    /** Whether the node serves the slot as primary. */
    public boolean isPrimary(int slot) {
        return primary.get(slot);
    }

    /** Whether the node has a complete in-sync replica of the slot. */
    public boolean isInSync(int slot) {
        return inSync.get(slot);
    }

    /**
     * Whether a member has a complete replica of a slot that this node serves and keeps up to date; also true if the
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
     * Whether the node's replica of the slot was complete once, and has neither changed nor been kept up to date since.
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

    /** Whether the node keeps a stale replica of the slot. */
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
        return positions.held();
    }

    /** The sequence number of a held slot; -1 when the slot is not held. */
    public long seq(int slot) {
        return positions.sequence(slot);
    }

    /**
     * The primary that the node's replica of the slot comes from; null if there is no replica or the primary is
     * unknown.
     */
    public @Nullable Identity origin(int slot) {
        return inSync.get(slot) || outdated.get(slot) ? positions.origin(slot) : null;
    }

    /**
     * The epoch of the table that made the origin of a replica the primary; 0 if it is unknown. While the node waits
     * for the answer to a handover, this is the table that ordered the handover.
     */
    public long term(int slot) {
        return positions.term(slot);
    }

    /** Splits runs until their slots differ only in their sequence numbers and versions. */
    public void split(SlotRuns runs) {
        List.of(primary, inSync, outdated, unmerged, stale).forEach(runs::split);
        if (followers != null) {
            followers.values().forEach(runs::split);
        }
        restored.split(runs);
        positions.split(runs);
    }

    public PlacementProtos.Inventory toProto() {
        var proto = PlacementProtos.Inventory.newBuilder()
                .setPrimary(SlotSetCodec.toProto(primary))
                .setInSync(SlotSetCodec.toProto(inSync))
                .setOutdated(SlotSetCodec.toProto(outdated))
                .setUnmerged(SlotSetCodec.toProto(unmerged))
                .setStale(SlotSetCodec.toProto(stale))
                .setPositions(positions.toProto())
                .setRestored(restored.toProto())
                .setOnlyAcknowledged(onlyAcknowledged);
        if (followers != null) {
            proto.setKnowsFollowers(true);
            followers.forEach((node, slots) -> proto.addFollowers(PlacementProtos.Inventory.Follower.newBuilder()
                    .setNode(node.toProto())
                    .setSlots(SlotSetCodec.toProto(slots))));
        }
        return proto.build();
    }

    public static SlotInventory fromProto(PlacementProtos.Inventory proto) {
        BitSet primary = SlotSetCodec.fromProto(proto.getPrimary());
        BitSet inSync = SlotSetCodec.fromProto(proto.getInSync());
        BitSet outdated = SlotSetCodec.fromProto(proto.getOutdated());
        BitSet unmerged = SlotSetCodec.fromProto(proto.getUnmerged());
        ReplicaPositions positions =
                ReplicaPositions.fromProto(proto.getPositions(), union(primary, inSync, outdated, unmerged));
        SlotInventory slotInventory = new SlotInventory(primary, inSync, outdated, unmerged, positions)
                .withStale(SlotSetCodec.fromProto(proto.getStale()))
                .withRestored(RestoredReplicas.fromProto(proto.getRestored()))
                .withOnlyAcknowledged(proto.getOnlyAcknowledged());
        Map<Identity, BitSet> followers = new HashMap<>();
        for (PlacementProtos.Inventory.Follower each : proto.getFollowersList()) {
            followers.put(Identity.fromProto(each.getNode()), SlotSetCodec.fromProto(each.getSlots()));
        }
        return proto.getKnowsFollowers() ? slotInventory.withFollowers(followers) : slotInventory;
    }
}
