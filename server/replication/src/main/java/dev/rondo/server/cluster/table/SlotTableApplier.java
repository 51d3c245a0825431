package dev.rondo.server.cluster.table;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns each slot table into this node's role for each slot.
 *
 * <p>No node serves a slot without data. This node becomes the primary of a slot only in one of these cases:
 *
 * <ul>
 *   <li>The table says that the slot begins empty.
 *   <li>This node's replica is complete.
 *   <li>The planner has no better replica. Then this node's replica may be outdated: it was complete once, and has lost
 *       nothing since.
 * </ul>
 *
 * <p>The table may lag behind a handover. Until a table confirms it, the agreement between the two nodes counts:
 *
 * <ul>
 *   <li>As long as the tables tell the old primary to hand the slot over to the new one, the old primary does not take
 *       it back, and the new primary does not give it up.
 *   <li>If a newer table has another plan, the new primary was unreachable when the table was made. Then the old
 *       primary serves the slot again.
 *   <li>If a newer table names a third node as the primary, the old primary was unreachable. Then the third node serves
 *       the slot, and the other two give it up.
 * </ul>
 *
 * <p>So even a table from old reports never makes both nodes serve the slot, or neither. {@link #apply} runs on the
 * membership thread. Everything else happens under the slot's lock.
 */
public final class SlotTableApplier {
    /** A request for a full sync is repeated after this time without a result. */
    private static final long REQUEST_TIMEOUT_NS = 3_000_000_000L;

    /** A full sync is requested again if no part of it arrives for this time. */
    private static final long FULL_SYNC_TIMEOUT_NS = 10_000_000_000L;

    private static final Logger log = LoggerFactory.getLogger(SlotTableApplier.class);

    private final NodeId self;
    private final Replication replication;
    private final Supplier<SlotTable> table;
    private final LongSupplier nanoTime;
    private final Consumer<Slot> slotLeft;
    private volatile boolean isStarting;
    private volatile boolean hasBegunSlots;
    private final SlotStates states;
    /**
     * For each slot, the last table of this node's side of a split. It stays from the end of the split until a table
     * names a primary, which can take long if the slot waits for an owner's disk. Guarded by the slot's lock.
     */
    private final @Nullable SlotTable[] sides = new SlotTable[SlotTable.SLOTS];
    /**
     * Slots that this node has served from an outdated replica since the start. This node can't tell whether such a
     * replica lacks writes, or whether another node has a complete one.
     */
    public final LongAdder takenOutdated = new LongAdder();

    public SlotTableApplier(
            NodeId self,
            Replication replication,
            Supplier<SlotTable> table,
            LongSupplier nanoTime,
            Consumer<Slot> slotLeft) {
        this.nanoTime = nanoTime;
        this.self = self;
        this.replication = replication;
        this.states = replication.states();
        this.table = table;
        this.slotLeft = slotLeft;
    }

    /** The work that remains after a table was applied, when no slot is locked any more. */
    private static final class PendingWork {
        final boolean isSettled;
        final Map<NodeId, BitSet> requests = new HashMap<>();
        final Map<NodeId, List<Slot>> merges = new HashMap<>();
        int promoted;
        int outdated;
        int restored;
        int born;
        int demoted;
        int dropped;
        int unserved;

        PendingWork(boolean isSettled) {
            this.isSettled = isSettled;
        }
    }

    /**
     * Whether the table contains this node and nothing moves. Then this node will not soon get slots that the table
     * does not give it.
     */
    private boolean isSettled(SlotTable table) {
        return table.member(self) != null && !table.hasMoves();
    }

    /**
     * Applies the table to this node's slots. May be called again with the same table.
     *
     * @param ownSide the last table of this node's side if a split ends now; otherwise {@link SlotTable#NONE}
     * @throws IllegalStateException if this fails for a slot, but only after it was done for all others
     */
    void apply(SlotTable next, SlotTable ownSide) {
        PendingWork pendingWork = new PendingWork(isSettled(next));
        List<Throwable> failures = new ArrayList<>();
        boolean endsSplit = !ownSide.equals(SlotTable.NONE);
        states.forEachLocked(state -> {
            int slot = state.slot().index();
            if (endsSplit && sides[slot] == null) {
                sides[slot] = ownSide;
            }
            try {
                apply(next, state, pendingWork);
                state.appliedEpoch(next.epoch());
                state.slot().releaseParked();
            } catch (RuntimeException | Error e) {
                failures.add(e);
            }
        });
        if (pendingWork.promoted + pendingWork.born + pendingWork.demoted > 0) { // replicas come and go silently
            log.info(
                    "Slots of this node: {} taken over, {} new and empty, {} given up, {} replicas dropped (table {})",
                    pendingWork.promoted,
                    pendingWork.born,
                    pendingWork.demoted,
                    pendingWork.dropped,
                    next.epoch());
        }
        if (pendingWork.outdated > 0) {
            log.warn(
                    "{} slots are served here from replicas that were not in sync. If their last primary is alive, as in"
                            + " a network split, its newer writes are merged later. If it has died, its last writes may"
                            + " be lost; in commit mode replica, confirmed writes only after a second failure",
                    pendingWork.outdated);
        }
        if (pendingWork.restored > 0) {
            log.info("{} slots are served here with the data from disk", pendingWork.restored);
        }
        if (pendingWork.unserved > 0) {
            log.error(
                    "{} slots are given to this node, which has no complete replica of them: they stay unserved",
                    pendingWork.unserved);
        }
        finish(pendingWork);
        replication.tableChanged();
        if (!failures.isEmpty()) {
            throw new IllegalStateException(
                    "slot table " + next.epoch() + " could not be applied to " + failures.size() + " slots",
                    failures.get(0));
        }
    }

    private void finish(PendingWork pendingWork) {
        pendingWork.merges.forEach(
                (winner, slots) -> replication.merge(slots, winner, merged -> afterMerge(slots, winner, merged)));
        pendingWork.requests.forEach(replication::requestSync);
    }

    private void apply(SlotTable next, SlotState state, PendingWork pendingWork) {
        Slot slot = state.slot();
        Member primary = next.primary(slot.index());
        SlotTable ownSide = sides[slot.index()];
        if (ownSide != null && primary != null) {
            sides[slot.index()] = null;
        }
        int index = next.ownerIndex(self, slot.index());
        if (index == 0) {
            beOwner(next, state, pendingWork);
            return;
        }
        if (slot.isPrimary() && state.handover().isTakenSince(next, self)) {
            return; // the table was made before this node reported the handover
        }
        state.handover().decidedBy(next);
        if (primary != null && state.isAnswerDue(primary, nanoTime) && next.member(self) != null) {
            // The answer shows whether the new primary has taken the slot with all writes, or serves an older replica
            // since a failure. This node must merge only in the second case. Until then, its replica counts as
            // complete.
            state.isPostponed(true);
            return;
        }
        // This includes parked slots, because a failure may have promoted the new primary.
        boolean serving = slot.isServed();
        if (primary != null) {
            state.handover().newOwner(null);
        }
        SlotReservation slotReservation = slot.slotReservation();
        state.isPostponed(serving && primary != null && slotReservation != null);
        if (slotReservation != null && state.isPostponed()) {
            slotReservation.askToEnd();
        } else if (serving && primary != null) {
            giveUp(state, primary, pendingWork);
        } else if (primary != null && ownSide != null && isReplicaOfLoser(state, primary, ownSide)) {
            mergeReplica(state, primary, pendingWork);
        } else if (index > 0) {
            follow(state, primary, pendingWork);
        } else if (state.phase().isReplica() && primary != null && next.member(self) != null) {
            // a node that is not in the table keeps the replica and waits for its turn
            drop(state, pendingWork.isSettled && !next.hasPlace(self, slot.index()));
            pendingWork.dropped++;
        } else if (state.phase() == Phase.ABSENT
                && pendingWork.isSettled
                && hasRemains(state)
                && !next.hasPlace(self, slot.index())) {
            replication.clear(slot);
            state.hasOldEntries(false);
        }
    }

    private static boolean hasRemains(SlotState state) {
        return state.hasOldEntries()
                || state.slot().size() > 0
                || state.slot().deletions().hasAny();
    }

    /** Applies a table that makes this node the primary of the slot. */
    private void beOwner(SlotTable next, SlotState state, PendingWork pendingWork) {
        Slot slot = state.slot();
        state.handover().decidedBy(next);
        state.isPostponed(false);
        if (slot.isPrimary()) {
            replication.retainFollowers(slot, next.owners(slot.index()));
            return;
        }
        if (state.handover().isHandedOverSince(next, self)) {
            return;
        }
        state.handover().newOwner(null);
        state.settle();
        if (state.phase() == Phase.HANDING_OVER || state.phase() != Phase.ABSENT && slot.wasComplete()) {
            if (state.timeline().isRestored()) {
                pendingWork.restored++;
            } else if (!slot.isInSync()) {
                takenOutdated.increment();
                pendingWork.outdated++;
            }
            replication.promote(slot, next.epoch());
            pendingWork.promoted++;
        } else if (next.isBorn(slot.index())) {
            state.timeline().forgetPosition();
            replication.clear(slot); // at most the beginning of a full sync from a lost source
            replication.promote(slot, next.epoch());
            pendingWork.born++;
            hasBegunSlots = true;
        } else {
            pendingWork.unserved++;
        }
    }

    private void request(Map<NodeId, BitSet> requests, Member primary, SlotState state) {
        if (isStarting) {
            state.sync().requestLost();
            return;
        }
        if (replication.refusedSyncs().contains(state.slot().index())) {
            return;
        }
        // The answer to a pending request could arrive before the new one is sent. The full sync would then begin
        // again.
        if (!replication.isRequested(state, primary.id())) {
            requests.computeIfAbsent(primary.id(), id -> new BitSet())
                    .set(state.slot().index());
        }
        state.sync().requested(nanoTime.getAsLong());
    }

    /**
     * Gives up a slot that another node has won in a merge. The winner gets this node's entries, and then this node
     * follows it. This is also done for a slot without entries: until the winner says that it serves the slot, this
     * node may be the only one with the data.
     */
    private void giveUp(SlotState state, Member winner, PendingWork pendingWork) {
        replication.detach(state.slot(), Phase.MERGING);
        state.hasOldEntries(true);
        slotLeft.accept(state.slot());
        pendingWork.demoted++;
        merge(state, winner, pendingWork);
    }

    /**
     * Whether this node's replica is or was complete, and comes from the primary of its own side, which is not the
     * winner. A replica from an earlier primary does not count: it may have keys whose deletion is forgotten. If the
     * winner is on this node's side, the replica must still be complete. Otherwise a plain handover would cause a
     * merge.
     */
    private static boolean isReplicaOfLoser(SlotState state, Member winner, SlotTable ownSide) {
        Identity origin = state.origin();
        return state.phase().isReplica()
                && (ownSide.member(winner.id()) == null
                        ? state.slot().wasComplete()
                        : state.slot().isInSync())
                && origin != null
                && ownSide.lastOwners(state.slot().index()).primaries().contains(origin)
                && !origin.equals(Identity.of(winner));
    }

    /**
     * Sends a replica to the winner before the winner's data replaces it. The primary of this node's side does the
     * same, but it may die first, or be dead already. Then only its replicas have the writes that it has confirmed.
     */
    private void mergeReplica(SlotState state, Member winner, PendingWork pendingWork) {
        state.settle();
        state.hasOldEntries(true);
        merge(state, winner, pendingWork);
    }

    private static void merge(SlotState state, Member winner, PendingWork pendingWork) {
        state.become(Phase.MERGING);
        pendingWork.merges.computeIfAbsent(winner.id(), id -> new ArrayList<>()).add(state.slot());
    }

    private void afterMerge(List<Slot> slots, NodeId winner, boolean merged) {
        BitSet requests = new BitSet();
        boolean settled = isSettled(table.get());
        for (Slot slot : slots) {
            SlotState state = states.of(slot);
            slot.lock();
            try {
                if (state.phase() != Phase.MERGING) {
                    continue; // this node serves the slot again
                }
                state.become(Phase.LOST); // it stays lost unless all of the following succeeds
                boolean member = table.get().member(self) != null;
                if (merged && (!member || table.get().isOwner(self, slot.index()))) {
                    // with its position, because the winner may die before it has a replica
                    state.become(Phase.MISSING);
                    requests.set(slot.index());
                } else if (merged) {
                    drop(state, settled && !table.get().hasPlace(self, slot.index()));
                }
            } catch (RuntimeException | Error e) {
                log.error("Slot {} could not be given up to {}; it is tried again", slot.index(), winner.hex(), e);
            } finally {
                slot.unlock();
            }
        }
        replication.requestSync(winner, requests);
    }

    private void follow(SlotState state, @Nullable Member primary, PendingWork pendingWork) {
        if (state.phase() == Phase.ABSENT) {
            state.become(Phase.MISSING);
        }
        if (state.phase().isReplica() && primary != null && !primary.id().equals(state.source())) {
            request(pendingWork.requests, primary, state);
        }
    }

    /**
     * Gives up the replica. If {@code forGood} is false, its entries stay for a later comparison, because this node may
     * get the slot back: it keeps its place during a restart, or slots are still moving. Clients can't see these
     * entries, and the planner is notified of them.
     */
    private void drop(SlotState state, boolean forGood) {
        Slot slot = state.slot();
        state.settle();
        state.hasOldEntries(!forGood); // first, because reports read this without the lock
        replication.detach(slot, Phase.ABSENT);
        state.timeline().forgetPosition();
        if (forGood) {
            replication.clear(slot);
        }
    }

    // ---- between tables ----

    /** Whether this node has begun to serve a slot without any keys, as in a new cluster. Any thread may ask. */
    public boolean hasBegunSlots() {
        return hasBegunSlots;
    }

    /**
     * A node that starts asks for no replicas. Otherwise slots would be handed over to it, and their clients would be
     * redirected to a port that does not answer yet.
     */
    public void isStarting(boolean yes) {
        isStarting = yes;
    }

    /** Called when another node serves the (locked) slot. */
    public void handedOver(Slot slot) {
        slotLeft.accept(slot);
    }

    /** Called when the new primary did not take the slot. The newest table counts again. */
    public void kept(Slot slot) {
        states.of(slot).handover().newOwner(null);
        SlotTable now = table.get();
        PendingWork pendingWork = new PendingWork(isSettled(now));
        apply(now, states.of(slot), pendingWork);
        finish(pendingWork);
    }

    /**
     * Whether the newest table gives the slot to this node, but {@link #apply} has not reached the slot yet. Until
     * then, no node serves it, and no other node will. Needs no lock.
     */
    boolean isDue(Slot slot) {
        SlotTable now = table.get();
        SlotState state = states.of(slot);
        return state.appliedEpoch() < now.epoch()
                && now.isPrimary(self, slot.index())
                && !state.handover().isHandedOverSince(now, self);
    }

    /** Applies the newest table to a slot that a script or a handover has kept from it, if the script has ended. */
    private void applyPostponed(SlotState state, PendingWork pendingWork) {
        Slot slot = state.slot();
        slot.lock();
        try {
            if (state.isPostponed() && !slot.isOccupied()) {
                state.isPostponed(false);
                apply(table.get(), state, pendingWork);
            }
        } finally {
            slot.unlock();
        }
    }

    /** Repeats requests for full syncs that are neither complete nor under way, and repeats failed merges. */
    public void requestMissing() {
        clearRemainsAboveWatermark();
        replication.refusedSyncs().review(slot -> states.of(slot).phase() == Phase.MISSING);
        BitSet unsettled = states.unsettled();
        long nowNs = nanoTime.getAsLong();
        SlotTable now = table.get();
        PendingWork pendingWork = new PendingWork(isSettled(now));
        for (int slot = unsettled.nextSetBit(0); slot >= 0; slot = unsettled.nextSetBit(slot + 1)) {
            SlotState state = states.of(slot);
            if (state.isPostponed()) { // an outdated answer does no harm here and below
                applyPostponed(state, pendingWork);
            }
            if (state.hasOldChanges(nowNs)) {
                state.endOldChanges();
            }
            if (state.phase() != Phase.IN_SYNC && (state.phase().isReplica() || state.phase() == Phase.LOST)) {
                requestMissing(state, now.primary(slot), pendingWork);
            }
        }
        finish(pendingWork);
    }

    /** Old entries only save traffic in a later sync. They must not take the room of replicas or writes. */
    private void clearRemainsAboveWatermark() {
        if (states.keyspace().memory().policy().mayKeepOldEntries()) {
            return;
        }
        for (int index = 0; index < SlotTable.SLOTS; index++) {
            SlotState state = states.of(index);
            if (hasUselessEntries(state)) { // first without the lock, because a cache is always this full
                state.slot().lock();
                try {
                    if (hasUselessEntries(state)) {
                        replication.clear(state.slot());
                    }
                } finally {
                    state.slot().unlock();
                }
            }
        }
    }

    /** Whether a slot has old entries, and has moved away or is too large for its place on this node. */
    private boolean hasUselessEntries(SlotState state) {
        if (state.phase() != Phase.ABSENT || state.slot().bytes() == 0) {
            return false;
        }
        SlotTable now = table.get();
        int slot = state.slot().index();
        if (now.member(self) == null || now.isOwner(self, slot)) {
            return false;
        }
        return !now.hasPlace(self, slot)
                || now.state(self) == MemberState.UP && now.primary(slot) != null && isSettled(now);
    }

    private void requestMissing(SlotState state, @Nullable Member primary, PendingWork pendingWork) {
        state.slot().lock();
        try {
            if (primary == null || primary.id().equals(self)) {
                return;
            }
            if (state.phase() == Phase.LOST) {
                merge(state, primary, pendingWork);
            } else if (isOverdue(state)) {
                request(pendingWork.requests, primary, state);
            }
        } finally {
            state.slot().unlock();
        }
    }

    /** Whether the (locked) slot should have a complete and current replica by now. */
    private boolean isOverdue(SlotState state) {
        long nowNs = nanoTime.getAsLong();
        return switch (state.phase()) {
            case MISSING, ORPHANED -> state.sync().isRequestOverdue(nowNs, REQUEST_TIMEOUT_NS);
            case SYNCING -> nowNs - state.sync().lastPartAtNs > FULL_SYNC_TIMEOUT_NS;
            default -> false;
        };
    }

    /** Whether this node still has entries of lost slots that the winners don't have. */
    public boolean isMerging() {
        return states.unsettled().stream()
                .anyMatch(slot -> states.of(slot).phase().isUnmerged());
    }
}
