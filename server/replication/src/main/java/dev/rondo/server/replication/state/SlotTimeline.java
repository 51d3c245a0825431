package dev.rondo.server.replication.state;

import dev.rondo.membership.Identity;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotPosition;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.protocol.TimelineHistory;
import org.jspecify.annotations.Nullable;

/**
 * Where the contents of a slot on this node stand in the slot's history, and where they came from. With the slot's
 * sequence number, this lets two nodes compare their replicas. Needs the slot's lock.
 */
public final class SlotTimeline {
    private final Slot slot;
    private final @Nullable String[] termTexts;
    private @Nullable Term term;
    private TimelineHistory timelines = TimelineHistory.NONE;
    private @Nullable Identity inheritedFrom;
    private long inheritedSequence; // where the slot stood when this node became its primary
    private boolean isRestored; // the replica is from the disk, and was not compared with any other
    private boolean isServedFromDisk; // this node began to serve such a replica, and has been alone since

    /** @param termTexts the terms of all slots as texts; the element of this slot becomes null when its term changes */
    SlotTimeline(Slot slot, @Nullable String[] termTexts) {
        this.slot = slot;
        this.termTexts = termTexts;
    }

    /** The term of the slot's contents; null if the slot never had exactly these contents. */
    public @Nullable Term term() {
        return term;
    }

    void begin(@Nullable Term newTerm) {
        term = newTerm;
        termTexts[slot.index()] = null;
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
     * {@link SlotState#origin}, this outlasts a merge: a node that is cut off can give a slot up and then serve it
     * again.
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

    // ---- changes of the phase ----

    void restore(Term of, TimelineHistory descent) {
        timelines = descent;
        begin(of);
        isRestored = true;
    }

    /** The replica is compared, served or dropped, so it is no longer just what the disk had. */
    void endRestored() {
        isRestored = false;
    }

    void inheritFrom(@Nullable Identity primary) {
        inheritedFrom = primary;
    }

    /** This node takes over the present contents as their primary. */
    void inherit() {
        inheritedSequence = slot.position().sequence();
    }

    /** This node, the primary, has lost the slot in a split. */
    void lose() {
        if (hasAcknowledgedOwnWrite()) {
            inheritedFrom = null;
        }
    }

    /** Begins a branch of the history, because the old primary may go on writing. */
    void fork(Term own, boolean isAlone) {
        isServedFromDisk = isRestored && isAlone;
        timelines = timelines.fork(own.branch(), slot.position().sequence());
    }
}
