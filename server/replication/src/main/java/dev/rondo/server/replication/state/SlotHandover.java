package dev.rondo.server.replication.state;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in the last handover of a slot, as its old or its new primary. Needs the slot's lock, except where
 * noted.
 */
public final class SlotHandover {
    /**
     * How long to wait for the answer of a new owner that the slot table names already. If the new owner hangs, the
     * next table comes earlier.
     */
    private static final long MAX_ANSWER_NS = 5_000_000_000L;

    private final Slot slot;
    private final SlotSet inHandover;
    private volatile @Nullable Member newOwner;
    private long askedAtNs; // when the new owner was asked to take the slot
    private volatile long takenEpoch;
    private @Nullable Identity takenFrom;
    private long takenNumber;

    /** @param inHandover gets the slot before each change after which {@link #isInHandover} is true */
    SlotHandover(Slot slot, SlotSet inHandover) {
        this.slot = slot;
        this.inHandover = inHandover;
    }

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

    boolean isAnswerDue(Member primary, LongSupplier nanoTime) {
        Member asked = newOwner;
        return asked != null
                && Identity.of(asked).equals(Identity.of(primary))
                && nanoTime.getAsLong() - askedAtNs < MAX_ANSWER_NS;
    }
}
