package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;
import dev.rondo.server.scripting.ScriptMovesException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets the slots for the commands of one {@link ScriptRun}. It finds a slot that the script can't use yet, and waits
 * for it. Confined to the thread of the script. Other scripts read what it waits for, to detect a deadlock.
 */
final class ScriptSlots {
    /** Maximum time for which a script waits for a slot. */
    private static final long MAX_WAIT_MS = 5000;
    /** So many times, a script waits for a transaction before it begins to occupy all slots. */
    private static final int MAX_YIELDS = 100;

    private final Node node;
    private final ScriptRun run;
    private int yields;
    private @Nullable Keyspace keptWhole; // the last one of which the script has occupied all slots
    private volatile @Nullable Slot awaited;

    ScriptSlots(Node node, ScriptRun run) {
        this.node = node;
        this.run = run;
    }

    // ---- slots that are not available ----

    /** The first of the locked slots that is parked, or that someone else occupies; null if there is none. */
    @Nullable Slot firstBusy(List<Slot> locked) {
        for (Slot slot : locked) {
            if (isBusy(slot)) {
                return slot;
            }
        }
        return null;
    }

    private boolean isBusy(Slot slot) {
        SlotReservation slotReservation = slot.slotReservation();
        return slot.role() == Slot.Role.PARKED || slotReservation != null && slotReservation != run;
    }

    /**
     * A slot that a command on the whole keyspace must wait for, because this node is about to serve it or lacks a
     * write from before the script; null if there is none.
     */
    @Nullable Slot missing() {
        Keyspace keyspace = node.databases().get(0);
        int due = node.ownership().nextDue(0);
        return due < 0 ? keyspace.lackingWrites(run.startedAtNs()) : keyspace.slot(due);
    }

    /** Whether the script has occupied all slots of a database. */
    boolean keepsAll() {
        return keptWhole != null;
    }

    /**
     * Occupies all slots that this node serves. That includes the empty ones, because a key could move there. Returns a
     * slot to wait for; null if the script has all.
     */
    @Nullable Slot keepAll(Keyspace keyspace) {
        if (keptWhole == keyspace) {
            return null;
        }
        Slot reserved = yields < MAX_YIELDS ? reservedByTransaction(keyspace) : null;
        if (reserved != null) {
            yields++;
            return reserved;
        }
        for (Slot slot : keyspace.slots()) {
            if (!slot.isServed() || slot.slotReservation() == run) {
                continue;
            }
            slot.lock();
            try {
                if (isBusy(slot)) {
                    return slot;
                } else if (slot.isPrimary()) {
                    run.keep(slot);
                }
            } finally {
                slot.unlock();
            }
        }
        keptWhole = keyspace;
        return null;
    }

    /** A transaction over several slots can wait for further ones, or for an election. No slot should wait with it. */
    private static @Nullable Slot reservedByTransaction(Keyspace keyspace) {
        for (Slot slot : keyspace.slots()) {
            SlotReservation holder = slot.slotReservation();
            if (holder != null && !(holder instanceof ScriptRun) && slot.isServed()) {
                return slot;
            }
        }
        return null;
    }

    // ---- waiting ----

    /**
     * Waits until the slot is free, and until this node serves it if it is about to. Returns false after a timeout, or
     * at once if waiting would deadlock.
     */
    boolean awaitVacancy(Slot slot) {
        awaited = slot;
        try {
            // Perhaps this script, which has read a replica that is due now.
            SlotReservation slotReservation = slot.slotReservation();
            return (slotReservation == run || !isAwaitedBy(slotReservation)) && awaitRelease(slot);
        } finally {
            awaited = null;
        }
    }

    /** Whether {@code other} waits, directly or through further scripts, for a slot that this script occupies. */
    private boolean isAwaitedBy(@Nullable SlotReservation other) {
        SlotReservation next = other;
        for (int i = 0;
                i < ScriptRunners.maxCount(node.runtime()) && next instanceof ScriptRun script && script != run;
                i++) {
            Slot wanted = script.slots().awaited;
            next = wanted == null ? null : wanted.slotReservation();
        }
        return next == run;
    }

    private boolean awaitRelease(Slot slot) {
        CountDownLatch vacant = new CountDownLatch(1);
        Runnable wakeUp = vacant::countDown;
        Consumer<Runnable> giveUp;
        slot.lock();
        try {
            SlotReservation slotReservation = slot.slotReservation();
            if (slotReservation != null && slotReservation != run) {
                slotReservation.await(wakeUp);
                giveUp = slotReservation::forget;
            } else if (slot.role() == Slot.Role.PARKED || node.ownership().isDue(slot)) {
                slot.park(wakeUp);
                giveUp = slot::unpark;
            } else {
                return true;
            }
        } finally {
            slot.unlock();
        }
        boolean isVacant = await(vacant);
        if (!isVacant) {
            giveUp.accept(wakeUp);
        }
        return isVacant;
    }

    /**
     * Waits until this node knows that no other node has replaced it.
     *
     * @throws ScriptMovesException on an event loop, instead of waiting
     */
    void awaitLease() {
        ServingLease lease = node.ownership().lease();
        while (node.isLeaseOver()) {
            if (run.isInline()) {
                throw new ScriptMovesException();
            }
            CountDownLatch renewed = new CountDownLatch(1);
            Runnable wakeUp = renewed::countDown;
            lease.await(wakeUp, node.runtime().nanoTime(), node.clock().nowMs());
            if (!await(renewed)) {
                lease.forget(wakeUp);
            }
        }
    }

    /** Waits for another thread. Returns false after a timeout. */
    private boolean await(CountDownLatch event) {
        try {
            return node.runtime().await(event::await, TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
