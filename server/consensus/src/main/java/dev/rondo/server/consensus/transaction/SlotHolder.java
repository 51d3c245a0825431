package dev.rondo.server.consensus.transaction;

import static dev.rondo.server.commit.CommitMode.NOTHING_CHANGED;

import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.keyspace.Waitlist;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps a slot for the transaction that has reserved it. Other requests wait until the slot is free. Thread-safe,
 * except for {@link #mayAsk}.
 */
final class SlotHolder implements SlotReservation {
    /** After this time, clients get an error. Only a group without a leader or a slow script takes so long. */
    private static final long OVERDUE_NS = TimeUnit.SECONDS.toNanos(5);
    /** A transaction that takes longer has perhaps lost its coordinator. */
    private static final long ASK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final TransactionId id;
    private final Reservation reservation;
    private final LongSupplier nanoTime;
    private final long sinceNs;
    private final boolean isInherited;
    private final Waitlist waiting = new Waitlist();
    private long askedAtNs;

    /** @param isInherited whether an earlier leader has reserved the slot */
    SlotHolder(TransactionId id, Reservation reservation, boolean isInherited, LongSupplier nanoTime) {
        this.isInherited = isInherited;
        this.id = id;
        this.reservation = reservation;
        this.nanoTime = nanoTime;
        this.sinceNs = nanoTime.getAsLong();
        this.askedAtNs = sinceNs;
    }

    TransactionId id() {
        return id;
    }

    Reservation reservation() {
        return reservation;
    }

    /** Whether it is time to ask for the decision, for the first time or again. */
    boolean mayAsk() {
        long nowNs = nanoTime.getAsLong();
        boolean isTime = nowNs - askedAtNs > ASK_NS;
        askedAtNs = isTime ? nowNs : askedAtNs;
        return isTime;
    }

    /** Every change of the slot is in the log before others can see it. */
    @Override
    public boolean mayHaveChanges() {
        return false;
    }

    @Override
    public boolean mayLackWrites(long beforeNs) {
        return isInherited || sinceNs - beforeNs <= 0;
    }

    @Override
    public boolean isOverdue() {
        return nanoTime.getAsLong() - sinceNs > OVERDUE_NS;
    }

    @Override
    public String busyError() {
        return "TRYAGAIN A transaction over several slots keeps this slot until it is known whether it takes effect"
                + NOTHING_CHANGED;
    }

    @Override
    public void await(Runnable retry) {
        waiting.add(retry);
    }

    @Override
    public void forget(Runnable retry) {
        waiting.remove(retry);
    }

    @Override
    public void askToEnd() {} // only the coordinator's group can decide

    /** Called when the slot is free, or was taken from the transaction. The holder is not used again. */
    @Override
    public void releaseWaiting() {
        waiting.end();
    }

    /** Retries the requests that wait for an overdue transaction, so that their clients get an error. */
    void tellOverdue() {
        waiting.release();
    }
}
