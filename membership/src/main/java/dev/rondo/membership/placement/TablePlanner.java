package dev.rondo.membership.placement;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.ring.Assignment;
import dev.rondo.membership.placement.table.LastOwners;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the next slot table from the reports of the live members. A pure function that remembers nothing, so any member
 * can take over as coordinator at any moment. Any thread.
 *
 * <ol>
 *   <li>The <em>real primary</em> of a slot is the member that serves it, or the member that takes over if nobody does.
 *       {@link FailoverPolicy} decides who that is.
 *   <li>The <em>placement</em> says where the slots belong. {@link PlacementPolicy} decides when it changes.
 *   <li>The <em>target</em> is as much of the placement as the live members have room for; see {@link TargetPolicy}.
 *       Moves that have started continue, unless they are {@linkplain MoveRules#isCalledOff called off}.
 *   <li>The <em>owners</em> are the real primary, the members with replicas, and the members that must make one. They
 *       become the target when all its members are in sync and its first one is the primary. Until then, no complete
 *       replica is given up. While there are too few replicas, no full sync in progress is given up either, because it
 *       may be complete when the table arrives. While the current primary is alive, no other member hands the slot
 *       over.
 *   <li>Missing replicas are made at once, and all slots that a leaving member serves begin to move at once. So do
 *       slots that only trade places with their one missing replica. Apart from these, at most {@link
 *       Config#maxMovingSlots} slots move at a time. Other slots stay where they are until a later plan.
 * </ol>
 */
public final class TablePlanner {

    /**
     * The goals of the planner.
     *
     * @param replicas number of replicas besides the primary
     * @param lostSlots what to do with slots that nobody holds
     * @param maxMovingSlots maximum number of slots that move for balance at a time
     * @param isComplete whether all members have reported; until then a member may have an unknown replica, and nothing
     *     weaker replaces it
     * @param waitsForDisks whether a slot that nobody serves waits for its last owners that are away; they may have its
     *     newest data on disk
     * @param withdrawn nodes that are stuck and still have their data; only a replica in sync replaces it
     * @param states the nodes that are stopping, unfit or away, from {@link AwayPolicy}
     * @param needsReplica whether writes wait for a replica, so that a slot without one gets a stand-in at once
     * @param isStable whether the members and their limits have been the same for a while, so that bytes may be
     *     balanced
     */
    public record Config(
            int replicas,
            LostSlotPolicy lostSlots,
            int maxMovingSlots,
            boolean isComplete,
            boolean waitsForDisks,
            Set<NodeId> withdrawn,
            MemberStates states,
            boolean needsReplica,
            boolean isStable) {
        /** The goals while no node has withdrawn or is expected back. */
        public Config(
                int replicas, LostSlotPolicy lostSlots, int maxMovingSlots, boolean isComplete, boolean waitsForDisks) {
            this(
                    replicas,
                    lostSlots,
                    maxMovingSlots,
                    isComplete,
                    waitsForDisks,
                    Set.of(),
                    MemberStates.NONE,
                    false,
                    false);
        }

        /** The goals for a plan with the reports of all members. */
        public Config(int replicas, LostSlotPolicy lostSlots, int maxMovingSlots) {
            this(replicas, lostSlots, maxMovingSlots, true, false);
        }

        /** The same with other values for the last three components. */
        Config with(MemberStates states, boolean needsReplica, boolean isStable) {
            return new Config(
                    replicas,
                    lostSlots,
                    maxMovingSlots,
                    isComplete,
                    waitsForDisks,
                    withdrawn,
                    states,
                    needsReplica,
                    isStable);
        }
    }

    private static final int NOBODY = FailoverPolicy.NOBODY;
    /** Represents a primary that is gone in the input of the ring. */
    private static final NodeId GONE = new NodeId("0".repeat(40));

    private final SlotTable newest;
    private final Config config;
    private final FailoverPolicy failoverPolicy;
    private final MoveRules moves;
    private final List<Member> members;
    /** Neighbouring slots with equal results so far. All steps but {@link #promote} plan only the first of them. */
    private final SlotRuns runs;

    private final int[] real = new int[SlotTable.SLOTS];
    private final int[] realCount;
    private final int[] @Nullable [] candidates = new int[SlotTable.SLOTS][];
    private final BitSet born = new BitSet(SlotTable.SLOTS);
    private final BitSet lost = new BitSet(SlotTable.SLOTS);
    /**
     * The input of the ring for the current slot, as indexes. The next two fields keep the input of the previous slot.
     */
    private final int[] input;

    private int[] lastInput = {};
    private List<NodeId> lastIds = new ArrayList<>();

    private TablePlanner(SlotTable newest, Collection<SlotReport> reports, Config config, SlotRuns runs) {
        this.runs = runs;
        this.newest = newest;
        this.config = config;
        this.failoverPolicy = new FailoverPolicy(
                newest,
                reports,
                config.lostSlots,
                config.isComplete,
                config.waitsForDisks,
                config.withdrawn,
                config.states);
        this.moves = new MoveRules(newest, failoverPolicy);
        this.members = failoverPolicy.members();
        this.realCount = new int[members.size()];
        this.input = new int[2 * members.size() + 1];
    }

    /**
     * Makes the next table.
     *
     * @param newEpoch its epoch
     * @param newest the table with the highest epoch that any member knows; {@link SlotTable#NONE} if there never was
     *     one
     * @param reports one for each live member
     * @param config the goals
     */
    public static SlotTable plan(long newEpoch, SlotTable newest, Collection<SlotReport> reports, Config config) {
        return plan(newEpoch, newest, reports, config, new SlotRuns());
    }

    /** For tests: starts from the given runs. Shorter runs give the same table, only more slowly. */
    public static SlotTable plan(
            long newEpoch, SlotTable newest, Collection<SlotReport> reports, Config config, SlotRuns runs) {
        TablePlanner planner = new TablePlanner(newest, reports, config, runs);
        return planner.members.isEmpty()
                ? SlotTable.builder(newEpoch, List.of()).build()
                : planner.plan(newEpoch, SlotSizes.inCluster(reports));
    }

    private SlotTable plan(long newEpoch, SlotSizes sizes) {
        failoverPolicy.split(runs);
        for (int first = 0; first < SlotTable.SLOTS; first = runs.end(first)) {
            findRealPrimary(first, runs.end(first));
        }
        Placement placement = new PlacementPolicy(newest, failoverPolicy, config)
                .next(runs, this::ringInput, this::staleReplicas, sizes);
        TargetPolicy targets = new TargetPolicy(failoverPolicy, moves, config, placement, sizes);
        targets.split(runs);
        for (int first = 0; first < SlotTable.SLOTS; first = runs.end(first)) {
            if (real[first] == NOBODY && !lost.get(first)) {
                promote(first, runs.end(first), targets.preferredPrimary(first));
            }
        }
        SlotTable.Builder table =
                SlotTable.builder(newEpoch, members).states(config.states).placement(placement);
        return publish(table, targets.targets(runs, real));
    }

    // ---- 1. who serves the slot ----------------------------------------------------------------------------------

    /**
     * Finds the real primary of a run. It is {@link #NOBODY} if it must be chosen from {@link #candidates}, or if the
     * slots start empty or are lost.
     */
    private void findRealPrimary(int first, int end) {
        int[] primaries = failoverPolicy.primaries(first);
        boolean begins = failoverPolicy.isBorn(first, primaries);
        born.set(first, end, begins);
        lost.set(first, end, primaries.length == 0 && !begins);
        int primary = primaries.length == 1 ? primaries[0] : NOBODY;
        if (primaries.length > 1) {
            primary = returnedPrimary(first, primaries);
            Arrays.fill(candidates, first, end, primaries);
        }
        Arrays.fill(real, first, end, primary);
        if (primary != NOBODY) {
            realCount[primary] += end - first;
        }
    }

    /**
     * The former primary if it has restarted with its data, or the member that the slot is being handed over to, if it
     * is among the freshest replicas. The ring must know that it stays, or it would move the slot away and back.
     */
    private int returnedPrimary(int slot, int[] freshest) {
        int former = failoverPolicy.lastPrimary(slot);
        for (int candidate : freshest) {
            if (candidate == former || candidate == failoverPolicy.handedTo(slot)) {
                return candidate;
            }
        }
        return NOBODY;
    }

    /** Gives each slot of a run its real primary, and splits the run where they differ. */
    private void promote(int first, int end, int preferred) {
        for (int slot = first; slot < end; slot++) {
            real[slot] = choose(slot, preferred);
            realCount[real[slot]]++;
            if (slot > first && real[slot] != real[slot - 1]) {
                runs.split(slot);
            }
        }
    }

    /**
     * Chooses the real primary from the freshest replicas: the preferred one, or the least loaded member. A slot that
     * starts empty gets the preferred member.
     */
    private int choose(int slot, int preferred) {
        int[] freshest = candidates[slot];
        if (freshest == null) {
            return preferred;
        }
        int best = freshest[0];
        for (int candidate : freshest) {
            if (candidate == preferred) {
                return preferred;
            }
            best = realCount[candidate] < realCount[best] ? candidate : best;
        }
        return best;
    }

    // ---- 2. who should own it --------------------------------------------------------------------------------------

    /** The input of the ring: the pending target if it is still valid, then all members that have data of the slot. */
    private List<NodeId> ringInput(int slot) {
        if (lost.get(slot) || (born.get(slot) && real[slot] == NOBODY)) {
            return List.of();
        }
        int newOwner = newOwner(slot);
        boolean pending = newOwner != NOBODY && (real[slot] == newOwner || isNamed(real[slot], slot));
        int size = 0;
        input[size++] = pending && real[slot] != NOBODY ? newOwner : real[slot];
        if (real[slot] == NOBODY || failoverPolicy.isKnown(real[slot])) { // not from the other side of a split
            for (Member member : newest.target(slot)) {
                int index = failoverPolicy.indexOf(member.id());
                size = index == NOBODY ? size : addOnce(index, size);
            }
        }
        for (int i = 0; i < members.size(); i++) {
            if (i == real[slot] || failoverPolicy.slotInventory(i).isInSync(slot)) {
                size = addOnce(i, size);
            }
        }
        for (int i = 0; i < members.size(); i++) {
            if (failoverPolicy.slotInventory(i).isUnmerged(slot)) { // has most of the data for a replica
                size = addOnce(i, size);
            }
        }
        return idsOf(size);
    }

    /** The member that has taken the slot over by the newest table, or may still do so; {@link #NOBODY} if none. */
    private int newOwner(int slot) {
        return moves.isCalledOff(slot, real[slot]) ? NOBODY : failoverPolicy.handedTo(slot);
    }

    private int addOnce(int index, int size) {
        for (int i = 0; i < size; i++) {
            if (input[i] == index) {
                return size;
            }
        }
        input[size] = index;
        return size + 1;
    }

    /** The ids of the current input. Returns the same list as for the previous slot if both inputs are equal. */
    private List<NodeId> idsOf(int size) {
        if (!Arrays.equals(input, 0, size, lastInput, 0, lastInput.length)) {
            lastInput = Arrays.copyOf(input, size);
            lastIds = Arrays.stream(lastInput)
                    .mapToObj(
                            index -> index == NOBODY ? GONE : members.get(index).id())
                    .collect(Collectors.toUnmodifiableList());
        }
        return lastIds;
    }

    /** Members with entries of the slot that are not a complete replica, or do not count as one. */
    private List<NodeId> staleReplicas(int slot) {
        List<NodeId> stale = List.of();
        for (int i = 0; i < members.size(); i++) {
            if (failoverPolicy.slotInventory(i).isStale(slot)
                    || i != real[slot] && failoverPolicy.slotInventory(i).isPrimary(slot)) {
                stale = stale.isEmpty() ? new ArrayList<>() : stale;
                stale.add(members.get(i).id());
            }
        }
        return stale;
    }

    private boolean isNamed(int index, int slot) {
        return index != NOBODY && newest.isPrimary(members.get(index).id(), slot);
    }

    // ---- 3. who owns it meanwhile ----------------------------------------------------------------------------------

    private SlotTable publish(SlotTable.Builder table, Assignment ideal) {
        int budget = config.maxMovingSlots;
        List<Integer> waiting = new ArrayList<>(); // the first slots of runs
        for (int first = 0; first < SlotTable.SLOTS; first = runs.end(first)) {
            int end = runs.end(first);
            if (lost.get(first)) {
                LastOwners lastOwners = newest.lastOwners(first);
                IntStream.range(first, end).forEach(slot -> table.lost(slot, lastOwners));
                continue;
            }
            if (born.get(first)) {
                table.born(first, end);
            }
            List<NodeId> target = target(first, ideal);
            if (isBorn(first, target) || isReached(first, target)) {
                table.owners(first, end, target, target);
            } else if (isRefill(first, target) || moves.isDraining(real[first])) {
                table.owners(first, end, moving(first, target), target);
            } else if (newest.isMoving(first)) {
                budget -= end - first;
                table.owners(first, end, moving(first, target), target);
            } else {
                waiting.add(first);
            }
        }
        for (int first : waiting) {
            budget -= beginMoves(table, first, target(first, ideal), budget);
        }
        return table.build();
    }

    /** Lets slots of a run move, at most {@code budget}, and returns their number. The others stay where they are. */
    private int beginMoves(SlotTable.Builder table, int first, List<NodeId> target, int budget) {
        int end = runs.end(first);
        int moved = Math.max(0, Math.min(budget, end - first));
        if (moved > 0) {
            table.owners(first, first + moved, moving(first, target), target);
        }
        if (first + moved < end) {
            List<NodeId> present = present(first, target);
            table.owners(first + moved, end, isReached(first, present) ? present : moving(first, present), present);
        }
        return moved;
    }

    /**
     * The ideal owners. But a move that has started keeps its {@linkplain #newOwner new primary}: that member may have
     * taken the slot over already, and its report may still be on its way.
     */
    private List<NodeId> target(int slot, Assignment ideal) {
        List<NodeId> best = ideal.owners(slot);
        int newOwner = newOwner(slot);
        if (newOwner == NOBODY || newOwner == real[slot] || !isNamed(real[slot], slot)) {
            return moves.allowedTarget(slot, real[slot], moves.withReadySuccessor(slot, real[slot], best));
        }
        List<NodeId> target = new ArrayList<>();
        for (Member member : newest.target(slot)) {
            int index = failoverPolicy.sameIncarnation(member);
            if (target.size() < best.size() && index != NOBODY && (index == newOwner || !moves.refuses(index, slot))) {
                target.add(member.id());
            }
        }
        for (int i = 0; i < best.size() && target.size() < best.size(); i++) {
            MoveRules.addOnce(target, best.get(i));
        }
        return target;
    }

    /**
     * Whether the slot starts empty, and can have its target at once. A primary that has not reported may serve the
     * slot already. So the owners that it was born with must stay.
     */
    private boolean isBorn(int slot, List<NodeId> target) {
        return born.get(slot)
                && members.get(real[slot]).id().equals(target.get(0))
                && (!isNamed(real[slot], slot) || keepsLiveOwners(slot, target));
    }

    private boolean keepsLiveOwners(int slot, List<NodeId> target) {
        return newest.owners(slot).stream()
                .allMatch(owner -> failoverPolicy.sameIncarnation(owner) == NOBODY || target.contains(owner.id()));
    }

    private boolean isReached(int slot, List<NodeId> target) {
        return moves.isReached(slot, real[slot], target);
    }

    /**
     * Whether replicas are missing, and the primary stays the same or trades places with its only replica. Such a trade
     * needs no further replica. With two replicas it stays limited, because after a handover the second one misses
     * writes until the next table.
     */
    private boolean isRefill(int slot, List<NodeId> target) {
        int place = target.indexOf(members.get(real[slot]).id());
        return (place == 0 || place == 1 && target.size() == 2) && moves.lacksReplicas(slot, real[slot], target.size());
    }

    private boolean hasReplica(int index, int slot) {
        return moves.hasReplica(index, real[slot], slot);
    }

    private List<NodeId> moving(int slot, List<NodeId> target) {
        return moves.owners(slot, real[slot], target);
    }

    /**
     * Owners with as few changes as possible: the primary and its replicas, filled up from the target if there are too
     * few.
     */
    private List<NodeId> present(int slot, List<NodeId> target) {
        List<NodeId> owners = new ArrayList<>();
        owners.add(members.get(real[slot]).id());
        for (NodeId id : target) {
            if (owners.size() < target.size() && hasReplica(failoverPolicy.indexOf(id), slot)) {
                MoveRules.addOnce(owners, id);
            }
        }
        for (int i = 0; i < members.size() && owners.size() < target.size(); i++) {
            if (hasReplica(i, slot)) {
                MoveRules.addOnce(owners, members.get(i).id());
            }
        }
        for (int i = 0; i < target.size() && owners.size() < target.size(); i++) {
            MoveRules.addOnce(owners, target.get(i));
        }
        return owners;
    }
}
