package dev.rondo.server.replication.state;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotSet;
import dev.rondo.server.replication.protocol.SlotRecord;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.protocol.TimelineHistory;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The phase of one slot on this node, and the node that it follows. Every change of the {@link Phase} goes through one
 * method, which rejects invalid transitions, and keeps the {@link SlotTimeline} and the {@link IncomingSync} in step.
 *
 * <p>Needs the slot's lock, except where noted.
 */
public final class SlotState {
    /** The phases of a slot on one node. See the diagram in {@code server/docs/internals/replication.md}. */
    public enum Phase {
        /** Other nodes have the slot. Old entries may be kept for a later comparison. */
        ABSENT(Slot.Role.ABSENT, false),
        /** This node should have a replica, but has none, or one that has missed effects. */
        MISSING(Slot.Role.REPLICA, false),
        /** The source is sending a full sync. */
        SYNCING(Slot.Role.REPLICA, false),
        /** The replica is complete, and receives every effect of its source. */
        IN_SYNC(Slot.Role.REPLICA, true),
        /** The replica is complete, but its source is gone. */
        ORPHANED(Slot.Role.REPLICA, true),
        /** This node serves the slot. */
        PRIMARY(Slot.Role.PRIMARY, true),
        /** Another node was asked to serve the slot and become the source. Requests wait for its answer. */
        HANDING_OVER(Slot.Role.PARKED, true),
        /** After a split, another primary has won the slot. It does not have this node's entries yet. */
        LOST(Slot.Role.REPLICA, false),
        /** As {@link #LOST}, but this node is sending its entries to the winner. */
        MERGING(Slot.Role.REPLICA, false);

        private final Slot.Role role;
        private final boolean isComplete;

        Phase(Slot.Role role, boolean isComplete) {
            this.role = role;
            this.isComplete = isComplete;
        }

        /** Whether this node has a replica, or should get one. */
        public boolean isReplica() {
            return this == MISSING || this == SYNCING || this == IN_SYNC || this == ORPHANED;
        }

        /** Whether another primary has won the slot, but does not have all of this node's entries yet. */
        public boolean isUnmerged() {
            return this == LOST || this == MERGING;
        }

        private boolean hasSource() {
            return this == SYNCING || this == IN_SYNC || this == HANDING_OVER;
        }

        private boolean isSettled() {
            return this == ABSENT || this == IN_SYNC || this == PRIMARY;
        }

        /** Whether there is a transition from this phase to the next. */
        boolean leadsTo(Phase next) {
            return switch (this) {
                case ABSENT -> next == MISSING || next == PRIMARY;
                case MISSING, SYNCING, IN_SYNC, ORPHANED ->
                    next.isReplica() || next == PRIMARY || next == ABSENT || next == MERGING;
                case PRIMARY -> next == HANDING_OVER || next == MERGING;
                case HANDING_OVER -> next == PRIMARY || next == IN_SYNC || next == MISSING || next == MERGING;
                case LOST -> next == MERGING || next == MISSING || next == ABSENT || next == PRIMARY;
                case MERGING -> next == LOST || next == PRIMARY;
            };
        }
    }

    private static final Logger log = LoggerFactory.getLogger(SlotState.class);
    private static final long MAX_CHANGES_AGE_NS = 30_000_000_000L;

    private final Slot slot;
    private final SlotSet unsettled;
    private final SlotTimeline timeline;
    private final IncomingSync sync;
    private final SlotHandover handover;
    private volatile Phase phase;

    // This node's replica.
    private @Nullable NodeId source;
    private @Nullable NodeId leader; // only in commit mode raft
    private @Nullable Identity origin;
    private volatile boolean hasOldEntries;

    /** Records for the replica that wait until no script reads the slot; null if there are none. */
    public @Nullable List<SlotRecord> waiting;

    // This node as the primary.
    private @Nullable Term nextTerm; // the new primary's term, during a handover
    private volatile @Nullable RecentChanges changes; // null unless this node serves the slot
    private volatile long servedSinceNs;
    public int writeGeneration; // grows whenever this node's writes as the primary may be lost

    // The slot table.
    private volatile long appliedEpoch;
    private volatile boolean isPostponed;

    /**
     * Starts in the phase that suits the slot's role.
     *
     * @param unsettled gets the slot before each change after which {@link #isSettled} is false
     * @param inHandover see {@link SlotHandover}
     * @param termTexts see {@link SlotTimeline}
     */
    SlotState(Slot slot, SlotSet unsettled, SlotSet inHandover, @Nullable String[] termTexts) {

        this.slot = slot;
        this.unsettled = unsettled;
        this.timeline = new SlotTimeline(slot, termTexts);
        this.sync = new IncomingSync(slot);
        this.handover = new SlotHandover(slot, inHandover);
        this.phase = switch (slot.role()) {
            case PRIMARY -> Phase.PRIMARY;
            case PARKED -> Phase.HANDING_OVER;
            case REPLICA -> slot.isInSync() ? Phase.ORPHANED : Phase.MISSING;
            case ABSENT -> Phase.ABSENT;
        };
        phase(phase);
    }

    public Slot slot() {
        return slot;
    }

    public SlotTimeline timeline() {
        return timeline;
    }

    public IncomingSync sync() {
        return sync;
    }

    public SlotHandover handover() {
        return handover;
    }

    /** The slot's phase on this node. Without the lock, the answer may be outdated. */
    public Phase phase() {
        return phase;
    }

    /** Whether nothing has to be repeated or ended for the slot by a regular task. Needs no lock. */
    public boolean isSettled() {
        return phase.isSettled() && !isPostponed && changes == null;
    }

    // ---- transitions ----

    /**
     * Changes to a phase without a source.
     *
     * @throws IllegalStateException if there is no transition from the present phase
     */
    public void become(Phase next) {
        become(next, null);
    }

    /**
     * Changes to a phase in which the slot follows {@code newSource}. {@code newOrigin} is its current incarnation.
     */
    public void follow(Phase next, NodeId newSource, @Nullable Identity newOrigin) {
        become(next, newSource);
        origin = newOrigin;
        timeline.inheritFrom(newOrigin);
    }

    /** Makes every transition. */
    private void become(Phase next, @Nullable NodeId newSource) {
        assert waiting == null : "slot " + slot.index() + " becomes " + next + " before it is settled";
        Phase before = phase;
        if (!before.leadsTo(next) && before != next) {
            throw new IllegalStateException("slot " + slot.index() + " can't go from " + before + " to " + next);
        }
        if (next.hasSource() != (newSource != null)) {
            throw new IllegalStateException("slot " + slot.index() + " can't be " + next + " with source " + newSource);
        }
        if (log.isDebugEnabled() && before != next) {
            log.debug("Slot {}: {} -> {}, source {}", slot.index(), before, next, newSource);
        }
        if (next != Phase.PRIMARY && next != Phase.HANDING_OVER) {
            endChanges();
        }
        if (next == Phase.MERGING) {
            origin = null; // this node may have counted its own writes since, so its position is not that primary's
            if (slot.isServed()) {
                timeline.lose();
            }
        }
        phase(next);
        source = newSource;
        sync.release();
        if (next != Phase.MISSING) {
            timeline.endRestored();
        }
        if (!next.isReplica()) {
            sync.forgetRequest();
        }
        slot.become(next.role, next.isComplete);
    }

    private void phase(Phase next) {
        if (!next.isSettled()) {
            unsettled.add(slot.index());
        }
        phase = next;
    }

    /**
     * Sets the phase of the locked slot in commit mode {@code raft}. There, the Raft log decides who serves the slot,
     * and phases can follow each other in any order.
     *
     * @param newLeader the node that serves the slot, for {@link Phase#IN_SYNC}; otherwise null. It is no source,
     *     because the replica does not come from its stream
     */
    public void replicate(Phase next, @Nullable NodeId newLeader) {
        phase(next);
        leader = newLeader;
        slot.become(next.role, next.isComplete);
    }

    // ---- terms ----

    /** Takes over a replica from disk, which was complete at its present sequence number in this term. */
    void restore(Term of, TimelineHistory descent) {
        become(Phase.MISSING);
        slot.markConsistent();
        timeline.restore(of, descent);
    }

    /** The epoch of the replica's term; 0 if it is unknown. During a handover, the term of the new primary counts. */
    public long termEpoch() {
        Term of = phase == Phase.HANDING_OVER ? nextTerm : timeline.term();
        return of == null ? 0 : of.epoch();
    }

    /** As {@link #serve}, without the consent of the old primary, which may go on writing. */
    public void serveNewBranch(Term own, boolean isAlone, long nowNs) {
        timeline.fork(own, isAlone);
        serve(own, nowNs);
    }

    /** Makes this node the primary, with its present contents. */
    public void serve(Term own, long nowNs) {
        if (phase != Phase.HANDING_OVER) { // otherwise this node only takes its slot back
            timeline.inherit();
        }
        servedSinceNs = nowNs;
        Term before = timeline.term();
        endChanges();
        if (before != null) {
            unsettled.add(slot.index());
            changes = new RecentChanges(slot, before);
        }
        become(Phase.PRIMARY);
        timeline.begin(own);
    }

    /** Whether the other replicas have had time enough to ask for recent changes. Needs no lock. */
    public boolean hasOldChanges(long nowNs) {
        return changes != null && nowNs - servedSinceNs > MAX_CHANGES_AGE_NS;
    }

    /** Forgets the recent changes. Takes the lock of the slot. */
    public void endOldChanges() {
        slot.lock();
        try {
            endChanges();
        } finally {
            slot.unlock();
        }
    }

    private void endChanges() {
        RecentChanges present = changes;
        if (present != null) {
            present.end();
            changes = null;
        }
    }

    /** The changes since this node became the primary; null if they are unknown. */
    public @Nullable RecentChanges changes() {
        return changes;
    }

    /** Sets the term that begins if the new primary takes the slot in the present handover. */
    public void nextTerm(@Nullable Term next) {
        nextTerm = next;
    }

    /** Follows the new primary, which has taken the slot. */
    public void followNext(NodeId newSource, @Nullable Identity newOrigin) {
        follow(Phase.IN_SYNC, newSource, newOrigin);
        timeline.begin(nextTerm);
        nextTerm = null;
    }

    // ---- the replica ----

    /**
     * Applies the records that wait until no script reads the slot. Must be called before anything that does not come
     * as a record changes the slot's phase or relies on its position. If records wait, the script loses the slot.
     */
    public void settle() {
        if (waiting != null) {
            slot.displace();
        }
    }

    /** The node that serves the slot, for a complete replica that follows one; null if it is unknown. */
    public @Nullable NodeId primary() {
        return leader == null ? source : leader;
    }

    /** The node that the slot follows; null if there is none. */
    public @Nullable NodeId source() {
        return source;
    }

    public boolean isFrom(NodeId node) {
        return node.equals(source);
    }

    /** The primary that this replica came from, even if it is gone. */
    public @Nullable Identity origin() {
        return origin;
    }

    /**
     * Makes the replica invalid, so that it must be requested again. An incomplete replica loses its sequence number,
     * but its entries may help the next full sync.
     */
    public void invalidate() {
        if (phase == Phase.HANDING_OVER) {
            source = null; // the new primary may have taken the slot anyway
        } else if (phase.isReplica()) {
            dropPart();
            become(Phase.MISSING);
            hasOldEntries = true;
            sync.requestLost();
        }
    }

    /** Gives up an incomplete full sync. */
    public void dropPart() {
        if (phase == Phase.SYNCING) {
            become(Phase.MISSING);
            timeline.forgetPosition();
        }
    }

    /** Whether there are entries from a replica that has missed effects or was given up. Needs no lock. */
    public boolean hasOldEntries() {
        return hasOldEntries;
    }

    public void hasOldEntries(boolean yes) {
        hasOldEntries = yes;
    }

    /** Whether {@code primary} was asked to take the slot, and may still answer. */
    public boolean isAnswerDue(Member primary, LongSupplier nanoTime) {
        return phase == Phase.HANDING_OVER && handover.isAnswerDue(primary, nanoTime);
    }

    // ---- the slot table ----

    /** The epoch of the newest table that was applied to the slot. Needs no lock. */
    public long appliedEpoch() {
        return appliedEpoch;
    }

    public void appliedEpoch(long epoch) {
        appliedEpoch = epoch;
    }

    /**
     * Whether a table must still be applied when the script that occupies the slot ends, or when the new owner has
     * answered. Needs no lock.
     */
    public boolean isPostponed() {
        return isPostponed;
    }

    public void isPostponed(boolean yes) {
        if (yes) {
            unsettled.add(slot.index());
        }
        isPostponed = yes;
    }
}
