package dev.rondo.server.replication.state;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotPosition;
import dev.rondo.server.keyspace.SlotSet;
import dev.rondo.server.memory.SyncBudget;
import dev.rondo.server.replication.large.ArrivingValue;
import dev.rondo.server.replication.protocol.SlotRecord;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.protocol.TimelineHistory;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one slot on this node: its phase, the node that it follows, the nodes that follow it, and the
 * last handover. Every change of the {@link Phase} goes through one method, which rejects invalid transitions.
 *
 * <p>Needs the slot's lock, except where noted.
 *
 * <p>The class is long because most of the state changes together with the phase.
 */
public final class SlotState {
    /** The phases of a slot on one node. See the diagram in {@code server/docs/internals/slots.md}. */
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
    /**
     * How long to wait for the answer of a new owner that the slot table names already. If the new owner hangs, the
     * next table comes earlier.
     */
    private static final long MAX_ANSWER_NS = 5_000_000_000L;

    private final Slot slot;
    private final SlotSet unsettled;
    private final SlotSet inHandover;
    private final @Nullable String[] termTexts;
    private volatile Phase phase;

    // This node's replica.
    private @Nullable NodeId source;
    private @Nullable NodeId leader; // only in commit mode raft
    private @Nullable Identity origin;
    private volatile boolean hasOldEntries;
    public long lastPartAtNs; // when the last part of a full sync arrived

    public @Nullable ArrivingValue arriving; // null unless some pieces of a large value have arrived

    private SyncBudget.@Nullable Reservation room; // null unless the phase is SYNCING
    private long announcedBytes; // the size of the primary's entries when that sync began
    public @Nullable PendingSyncRequest request; // the newest request for a full sync

    public SyncRequest.@Nullable Form nextForm; // the form of the next request; null for the cheapest
    private long requestedAtNs;
    private boolean isRequestLost = true;
    /** Records for the replica that wait until no script reads the slot; null if there are none. */
    public @Nullable List<SlotRecord> waiting;

    // The position of the slot's contents in its history: the term, and the slot's sequence number.
    private @Nullable Term term;
    private TimelineHistory timelines = TimelineHistory.NONE;
    private @Nullable Identity inheritedFrom;
    private long inheritedSequence; // where the slot stood when this node became its primary
    private boolean isRestored; // the replica is from the disk, and was not compared with any other
    private boolean isServedFromDisk; // this node began to serve such a replica, and has been alone since
    private @Nullable Term nextTerm; // the new primary's term, during a handover
    private volatile @Nullable RecentChanges changes; // null unless this node serves the slot
    private volatile long servedSinceNs;

    // The nodes that follow this node.
    public int writeGeneration; // grows whenever this node's writes as the primary may be lost

    // Handovers.
    private volatile @Nullable Member newOwner;
    private long askedAtNs; // when the new owner was asked to take the slot
    private volatile long takenEpoch;
    private @Nullable Identity takenFrom;
    private long takenNumber;

    // The slot table.
    private volatile long appliedEpoch;
    private volatile boolean isPostponed;

    /**
     * Starts in the phase that suits the slot's role.
     *
     * @param unsettled gets the slot before each change after which {@link #isSettled} is false
     * @param inHandover gets the slot before each change after which {@link #isInHandover} is true
     * @param termTexts the terms of all slots as texts; the element of this slot becomes null when its term changes
     */
    SlotState(Slot slot, SlotSet unsettled, SlotSet inHandover, @Nullable String[] termTexts) {
        this.termTexts = termTexts;
        this.slot = slot;
        this.unsettled = unsettled;
        this.inHandover = inHandover;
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
        inheritedFrom = newOrigin;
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
            if (slot.isServed() && hasAcknowledgedOwnWrite()) {
                inheritedFrom = null;
            }
        }
        phase(next);
        source = newSource;
        arriving = null;
        if (room != null) {
            room.close();
            room = null;
        }
        isRestored &= next == Phase.MISSING;
        if (!next.isReplica()) {
            forgetRequest();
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

    // ---- the position in the slot's history ----

    /** The term of the slot's contents; null if the slot never had exactly these contents. */
    public @Nullable Term term() {
        return term;
    }

    private void begin(@Nullable Term newTerm) {
        term = newTerm;
        termTexts[slot.index()] = null;
    }

    /** Takes over a replica from disk, which was complete at its present sequence number in this term. */
    void restore(Term of, TimelineHistory descent) {
        timelines = descent;
        become(Phase.MISSING);
        slot.markConsistent();
        begin(of);
        isRestored = true;
    }

    /**
     * Notes that a replica from disk has lost keys. It may still be the best replica of the other keys. It gets a term
     * of its own, so that no other replica counts as equal. It steps back by one change, so that an intact one wins.
     */
    public void markDamaged(Identity self) {
        if (term != null) {
            SlotPosition at = slot.position();
            long acknowledgedSequence = at.acknowledgedSequence();
            long acknowledgedVersion = at.acknowledgedVersion();
            at.sequence(Math.max(1, at.sequence() - 1), at.lastVersion());
            at.acknowledgeOnly(Math.min(acknowledgedSequence, at.sequence()), acknowledgedVersion);
            timelines = TimelineHistory.NONE;
            begin(new Term(term.epoch(), self));
        }
    }

    /** Whether this node has loaded the replica from disk, and has not compared it with any other replica yet. */
    public boolean isRestored() {
        return isRestored;
    }

    /** The epoch of the replica's term; 0 if it is unknown. During a handover, the term of the new primary counts. */
    public long termEpoch() {
        Term of = phase == Phase.HANDING_OVER ? nextTerm : term;
        return of == null ? 0 : of.epoch();
    }

    /** Whether the position of the contents in the slot's history is known. */
    public boolean hasTerm() {
        return term != null;
    }

    /**
     * Sets the position of the contents in the slot's history. During a full sync, this is the position that the
     * complete replica will have.
     */
    public void position(@Nullable Term of, TimelineHistory descent, long sequence, long version) {
        timelines = descent;
        begin(of);
        isRestored = false;
        isServedFromDisk = false;
        slot.reset(sequence, version);
    }

    /** Forgets the position, because the slot never had exactly these contents. */
    public void forgetPosition() {
        position(null, TimelineHistory.NONE, 0, 0);
    }

    public TimelineHistory timelines() {
        return timelines;
    }

    /** Whether the contents include the change that this branch has made with this number, and all changes before. */
    public boolean includes(long branch, long sequence) {
        return sequence == 0
                || branch != TimelineHistory.UNKNOWN
                        && sequence <= slot.position().sequence()
                        && timelines.branchOf(sequence) == branch;
    }

    /**
     * The primary that this one has its data from; null once it has acknowledged a write of its own. Unlike the
     * {@link #origin}, this outlasts a merge: a node that is cut off can give a slot up and then serve it again.
     */
    public @Nullable Identity inheritedFrom() {
        return hasAcknowledgedOwnWrite() ? null : inheritedFrom;
    }

    /** Whether a write was acknowledged since this node became the primary. */
    private boolean hasAcknowledgedOwnWrite() {
        return slot.position().acknowledgedSequence() > inheritedSequence;
    }

    /**
     * Whether this node has served a replica from its disk only alone, and has acknowledged no write to it. Such a
     * replica still counts as {@linkplain #isRestored restored}: the log can't tell which of its last writes were
     * acknowledged.
     */
    public boolean isOnlyFromDisk() {
        return isServedFromDisk && !hasAcknowledgedOwnWrite();
    }

    /** Notes that a table of several members has chosen this node's contents. */
    public void chosenAmongMembers() {
        isServedFromDisk = false;
    }

    /** As {@link #serve}, without the consent of the old primary, which may go on writing. */
    public void serveNewBranch(Term own, boolean isAlone, long nowNs) {
        isServedFromDisk = isRestored && isAlone;
        timelines = timelines.fork(own.branch(), slot.position().sequence());
        serve(own, nowNs);
    }

    /** Makes this node the primary, with its present contents. */
    public void serve(Term own, long nowNs) {
        if (phase != Phase.HANDING_OVER) { // otherwise this node only takes its slot back
            inheritedSequence = slot.position().sequence();
        }
        servedSinceNs = nowNs;
        Term before = term;
        endChanges();
        if (before != null) {
            unsettled.add(slot.index());
            changes = new RecentChanges(slot, before);
        }
        become(Phase.PRIMARY);
        begin(own);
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
        begin(nextTerm);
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
            requestLost();
        }
    }

    /** Keeps room for the sync that has just begun, until the phase changes. */
    public void reserve(SyncBudget.Reservation reservation, long primaryBytes) {
        room = reservation;
        announcedBytes = primaryBytes;
        updateReservation();
    }

    /** Reduces the reserved room to the part of the sync that is still to come. */
    public void updateReservation() {
        if (room != null) {
            room.expect(announcedBytes - slot.bytes());
        }
    }

    /** Gives up an incomplete full sync. */
    public void dropPart() {
        if (phase == Phase.SYNCING) {
            become(Phase.MISSING);
            forgetPosition();
        }
    }

    /** Whether there are entries from a replica that has missed effects or was given up. Needs no lock. */
    public boolean hasOldEntries() {
        return hasOldEntries;
    }

    public void hasOldEntries(boolean yes) {
        hasOldEntries = yes;
    }

    /** The time at which the last part of the full sync arrived, by the clock of replication. */
    public long lastPartAtNs() {
        return lastPartAtNs;
    }

    /** Notes that a full sync was requested. */
    public void requested(long nowNs) {
        requestedAtNs = nowNs;
        isRequestLost = false;
    }

    /** Notes that nobody will answer the request, so that it is repeated at the next opportunity. */
    public void requestLost() {
        isRequestLost = true;
    }

    /** Whether the last request is lost or older than {@code timeoutNs}. */
    public boolean isRequestOverdue(long nowNs, long timeoutNs) {
        return isRequestLost || nowNs - requestedAtNs > timeoutNs;
    }

    /** Ends the present request. */
    public void forgetRequest() {
        if (request != null) {
            request.isOver = true;
            request = null;
        }
    }

    // ---- handovers ----

    /**
     * The member that the slot was or is being handed over to, since the newest table; null if there is none. Needs no
     * lock.
     */
    public @Nullable Member newOwner() {
        return newOwner;
    }

    public void newOwner(@Nullable Member next) {
        if (next != null) {
            inHandover.add(slot.index());
        }
        newOwner = next;
    }

    /** Whether this node has a part in a handover of the slot that no table has confirmed yet. Needs no lock. */
    boolean isInHandover() {
        return newOwner != null || takenEpoch != 0;
    }

    /** Notes that {@code next} is asked to take the slot. */
    public void ask(Member next, long nowNs) {
        newOwner(next);
        askedAtNs = nowNs;
    }

    /** Whether {@code primary} was asked to take the slot, and may still answer. */
    public boolean isAnswerDue(Member primary, LongSupplier nanoTime) {
        Member asked = newOwner;
        return phase == Phase.HANDING_OVER
                && asked != null
                && Identity.of(asked).equals(Identity.of(primary))
                && nanoTime.getAsLong() - askedAtNs < MAX_ANSWER_NS;
    }

    /**
     * Notes that this node has taken the slot over.
     *
     * @param number the old primary's number of the handover
     * @param epoch the epoch of the table that required the handover
     */
    public void taken(Identity from, long number, long epoch) {
        inHandover.add(slot.index());
        takenFrom = from;
        takenNumber = number;
        takenEpoch = epoch;
    }

    /** Whether the last handover to this node was the one with this number. */
    public boolean wasTaken(Identity from, long number) {
        return takenNumber == number && from.equals(takenFrom);
    }

    /**
     * The epoch of the table that made this node take the slot over. It is 0 without a handover, and once a newer table
     * has decided on the slot. Needs no lock.
     */
    public long takenEpoch() {
        return takenEpoch;
    }

    /**
     * Notes that a table has decided on the slot. A table of the last handover or an older one does not count: it can
     * be applied again, and knows nothing of the handover.
     */
    public void decidedBy(SlotTable table) {
        if (table.epoch() > takenEpoch) {
            takenEpoch = 0;
        }
    }

    /**
     * Whether this node, {@code self}, has taken the slot over by a handover that the table does not show yet. This is
     * not so if the table names another old primary. Then a failure has replaced the one that the slot was taken from.
     */
    public boolean isTakenSince(SlotTable table, NodeId self) {
        Identity from = takenFrom;
        return takenEpoch != 0
                && from != null
                && (table.epoch() <= takenEpoch || table.isHandover(from.id(), self, slot.index()));
    }

    /**
     * Whether this node, {@code self}, has begun a handover that the table still only plans. Then the new primary
     * serves the slot, or will answer soon. Needs no lock.
     */
    public boolean isHandedOverSince(SlotTable table, NodeId self) {
        Member asked = newOwner;
        if (asked == null) {
            return false;
        }
        Member present = table.member(asked.id());
        return present != null
                && present.incarnation() == asked.incarnation()
                && table.isHandover(self, asked.id(), slot.index());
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
