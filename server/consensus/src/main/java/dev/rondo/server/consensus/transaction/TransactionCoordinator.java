package dev.rondo.server.consensus.transaction;

import static dev.rondo.server.commit.CommitMode.MAY_OR_MAY_NOT;
import static dev.rondo.server.commit.CommitMode.NOTHING_CHANGED;

import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.SlotTransactions.Work;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transactions of this node's clients:
 *
 * <ol>
 *   <li>It reserves all slots, first all at once. If others use one of them, it frees the rest and begins again, with
 *       one group after the other in ascending order. So two transactions never wait for each other.
 *   <li>It runs the request on copies of the keys.
 *   <li>It notes the effects in the home, which is a slot that this node serves. The transaction takes effect when a
 *       majority has this note.
 * </ol>
 *
 * <p>The {@link DecisionPublisher} does the rest. If this node fails before the note, the transaction never takes
 * effect. Confined to the thread of the transactions.
 */
final class TransactionCoordinator {
    private static final int MAX_RUNNING = 10_000;
    /** A transaction that can't reserve its slots in this time is given up. It covers an election. */
    private static final long MAX_RESERVING_NS = TimeUnit.SECONDS.toNanos(4);

    /** The size of the keys that this node has copied for all running requests. */
    private static final long MAX_COPIED_BYTES =
            Math.max(2 * Transactions.MAX_BYTES, Runtime.getRuntime().maxMemory() / 16);

    private static final String NOT_RESERVED =
            "TRYAGAIN Not all slots of this request were free within 4 seconds" + NOTHING_CHANGED;
    private static final String TOO_MANY =
            "TRYAGAIN This node runs too many requests over several slots" + NOTHING_CHANGED;
    private static final String NOT_LEADER =
            "TRYAGAIN This node has stopped leading during the request" + NOTHING_CHANGED;
    private static final String TOO_LARGE = "ERR The keys of a request over several slots can have at most "
            + (Transactions.MAX_BYTES >> 20) + " MB" + NOTHING_CHANGED;
    private static final String FAULT = "ERR Internal error in a request over several slots" + NOTHING_CHANGED;
    private static final String FAULT_WHILE_DECIDING =
            "ERR Internal error in a request over several slots" + MAY_OR_MAY_NOT + "take effect";

    private final NodeRuntime runtime;
    private final Groups groups;
    private final Keyspace keyspace;
    private final SlotCommitter slots;
    private final DecisionPublisher publisher;
    private final LongSupplier nanoTime;
    private final Executor thread;
    private final Map<TransactionId, Attempt> running = new HashMap<>();
    private long copiedBytes; // of all running attempts
    private long lastNumber;

    TransactionCoordinator(
            Groups groups,
            Keyspace keyspace,
            SlotCommitter slots,
            DecisionPublisher publisher,
            LongSupplier nanoTime,
            Executor thread) {
        this.runtime = keyspace.runtime();
        this.groups = groups;
        this.keyspace = keyspace;
        this.slots = slots;
        this.publisher = publisher;
        this.nanoTime = nanoTime;
        this.thread = thread;
    }

    /**
     * Takes a step of an attempt. After a fault, for example for lack of memory, the attempt ends and its client gets
     * an error.
     */
    private void step(Attempt attempt, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            end(attempt); // first, because this frees memory
            if (attempt.phase == Attempt.Phase.DECIDING) {
                groups.diverged(groups.of(attempt.id.home())); // the next leader finishes what is in the log
                attempt.work.refused(FAULT_WHILE_DECIDING);
            } else {
                attempt.work.refused(FAULT); // the slots are freed after an inquiry
            }
            throw e;
        }
    }

    private void end(Attempt attempt) {
        if (running.remove(attempt.id) != null) {
            copiedBytes -= attempt.copiedBytes;
            attempt.copies.clear();
        }
    }

    /** Whether all transactions of this node are decided or given up. */
    boolean isIdle() {
        return running.isEmpty();
    }

    // ---- reserving ----

    void begin(Work work) {
        if (running.size() >= MAX_RUNNING) {
            work.refused(TOO_MANY);
        } else {
            begin(work, false, nanoTime.getAsLong());
        }
    }

    private void begin(Work work, boolean waitsForSlots, long sinceNs) {
        int home = home(work.keys());
        long term = home < 0 ? 0 : groups.term(groups.of(home));
        if (term == 0) {
            work.refused(NOT_LEADER);
            return;
        }
        String noRoom = groups.refusal(groups.of(home));
        if (noRoom != null) {
            work.refused(noRoom);
            return;
        }
        Attempt attempt = new Attempt(new TransactionId(home, term, ++lastNumber), work, waitsForSlots, sinceNs);
        running.put(attempt.id, attempt);
        step(attempt, () -> {
            for (Key key : work.keys()) {
                attempt.missing
                        .computeIfAbsent(groups.of(StoredKey.slotOf(key.bytes())), any -> new ArrayList<>())
                        .add(key.bytes());
            }
            ask(attempt);
        });
    }

    /** The first slot of the request that this node serves, or any other one that it serves; -1 if there is none. */
    private int home(Set<Key> keys) {
        for (Key key : keys) {
            Slot slot = keyspace.slotOfStored(key.bytes());
            if (slot.isPrimary()) {
                return slot.index();
            }
        }
        return groups.servedSlot();
    }

    private void ask(Attempt attempt) {
        attempt.asked.sent(nanoTime.getAsLong());
        for (Map.Entry<Integer, List<byte[]>> each : attempt.missing.entrySet()) {
            TransactionMessage request = new TransactionMessage.Reserve(
                    attempt.id, attempt.waitsForSlots, attempt.work.isWatching(), each.getValue());
            groups.sendToLeader(each.getKey(), TransactionCodec.encode(request));
            if (attempt.waitsForSlots) {
                return;
            }
        }
    }

    /** The leader of a group has reserved its slots. */
    void reserved(NodeId from, TransactionMessage.Reserved answer) {
        Attempt attempt = running.get(answer.id());
        if (attempt == null) { // it has ended meanwhile, or this is a late answer to a doubled request
            answer.reservations().forEach(each -> asked(from, new TransactionMessage.Inquiry(answer.id(), each)));
        } else if (attempt.phase == Attempt.Phase.RESERVING && attempt.missing.remove(answer.group()) != null) {
            step(attempt, () -> reserved(attempt, answer));
        } // otherwise it is the same answer again
    }

    private void reserved(Attempt attempt, TransactionMessage.Reserved answer) {
        copiedBytes += attempt.add(answer);
        if (attempt.copiedBytes > Transactions.MAX_BYTES) {
            refuse(attempt, TOO_LARGE);
        } else if (copiedBytes > MAX_COPIED_BYTES) {
            refuse(attempt, TOO_MANY);
        } else if (attempt.missing.isEmpty()) {
            run(attempt);
        } else if (attempt.waitsForSlots) {
            attempt.asked = new RetryBackoff();
            ask(attempt);
        }
    }

    /** The leader of a group can't reserve its slots. */
    void refused(TransactionMessage.Refused answer) {
        Attempt attempt = running.get(answer.id());
        if (attempt == null || attempt.phase != Attempt.Phase.RESERVING) {
            return;
        }
        String error = switch (answer.reason()) {
            case BUSY -> null;
            case LOG_FULL -> CommitMode.LOG_FULL;
            case DISK_FULL -> CommitMode.DISK_FULL;
            case TOO_LARGE -> TOO_LARGE;
        };
        if (error == null) {
            step(attempt, () -> giveUp(attempt));
            begin(attempt.work, true, attempt.sinceNs);
        } else {
            step(attempt, () -> refuse(attempt, error));
        }
    }

    private void refuse(Attempt attempt, String error) {
        giveUp(attempt);
        attempt.work.refused(error);
    }

    /** The attempt has no effect, now or later. Slots whose leaders don't hear of it are freed after an inquiry. */
    private void giveUp(Attempt attempt) {
        end(attempt);
        free(
                attempt.id,
                attempt.work.keys().stream()
                        .map(key -> StoredKey.slotOf(key.bytes()))
                        .distinct()
                        .toList());
    }

    private void free(TransactionId id, List<Integer> free) {
        Map<Integer, List<Reservation>> byGroup = new TreeMap<>();
        free.forEach(slot -> byGroup.computeIfAbsent(groups.of(slot), any -> new ArrayList<>())
                .add(new Reservation(slot, Reservation.ANY)));
        byGroup.forEach((group, reservations) ->
                groups.sendToLeader(group, TransactionCodec.encode(new TransactionMessage.Release(id, reservations))));
    }

    // ---- running ----

    private void run(Attempt attempt) {
        attempt.phase = Attempt.Phase.RUNNING;
        WorkingSet copies = new WorkingSet(runtime, attempt.reservations, attempt.copies, keyspace.types());
        attempt.copies.clear();
        attempt.work.run(
                copies.keyspace(),
                copies.versions(),
                attempt.isFull,
                counts -> thread.execute(() -> step(attempt, () -> ran(attempt, copies, counts))));
    }

    private void ran(Attempt attempt, WorkingSet copies, boolean counts) {
        if (running.get(attempt.id) != attempt || attempt.phase != Attempt.Phase.RUNNING) {
            return; // a request that has failed can say so twice
        }
        List<SlotEffects> effects = counts ? copies.effects() : List.of();
        if (!counts) {
            giveUp(attempt);
        } else if (effects.isEmpty()) {
            endReading(attempt);
        } else if (effects.stream().mapToLong(SlotEffects::sizeBytes).sum() > Transactions.MAX_BYTES) {
            refuse(attempt, TOO_LARGE);
        } else {
            decide(attempt, new Decision(attempt.id, effects));
        }
    }

    /**
     * A request that has only read needs no decision. But its reply must wait for a confirmation that this node still
     * leads the home. Otherwise, a later leader may have freed some slots before the last ones were reserved, and the
     * request has seen two states. The client stays suspended meanwhile, so that it can still be told to try again.
     */
    private void endReading(Attempt attempt) {
        boolean isLeader = ifLeader(attempt.id, slots::read);
        Runnable refuse = () -> attempt.work.refused(NOT_LEADER);
        giveUp(attempt);
        if (isLeader) {
            slots.await(() -> attempt.work.ended(null), refuse);
        } else {
            refuse.run();
        }
    }

    // ---- deciding ----

    private void decide(Attempt attempt, Decision decision) {
        byte[][] note = MetadataEffects.note(Decision.note(attempt.id), TransactionCodec.encode(decision));
        boolean isLeader = ifLeader(attempt.id, home -> {
            attempt.phase = Attempt.Phase.DECIDING;
            slots.change(home, note);
        });
        if (!isLeader) {
            refuse(attempt, NOT_LEADER);
            return;
        }
        CommitLedger.PendingCommits commits =
                slots.await(() -> decided(attempt, decision), () -> end(attempt)); // the next leader knows the rest
        attempt.work.ended(commits);
    }

    /**
     * Does something with the locked home if this node has led it since the transaction began. Returns whether it has.
     */
    private boolean ifLeader(TransactionId id, Consumer<Slot> action) {
        Slot home = keyspace.slot(id.home());
        home.lock();
        try {
            boolean isLeader = home.isPrimary() && groups.term(groups.of(id.home())) == id.term();
            if (isLeader) {
                action.accept(home);
            }
            return isLeader;
        } finally {
            home.unlock();
        }
    }

    private void decided(Attempt attempt, Decision decision) {
        end(attempt);
        publisher.finish(decision);
        Set<Reservation> changed = decision.changed();
        List<Integer> unchanged = attempt.reservations.stream()
                .filter(each -> !changed.contains(each))
                .map(Reservation::slot)
                .toList();
        free(attempt.id, unchanged);
    }

    /**
     * The leader of a group asks what it must do with a reserved slot. If the home has no note on the decision, there
     * will never be one: either this node has given the transaction up, or an earlier leader of the home has not
     * brought a note into the log.
     */
    void asked(NodeId from, TransactionMessage.Inquiry question) {
        TransactionId id = question.id();
        if (running.containsKey(id)) {
            return;
        }
        byte[] note = noteIfLeader(id);
        if (note == null) {
            return;
        }
        if (note.length == 0 || !publisher.changes(id, note, question.reservation())) {
            groups.send(
                    from, TransactionCodec.encode(new TransactionMessage.Release(id, List.of(question.reservation()))));
        } // otherwise the publisher tells it
    }

    /**
     * Returns the note on a decision; an empty one if there is none. Returns null if this node can't know, because it
     * does not lead the home, or did so before the transaction.
     */
    private byte @Nullable [] noteIfLeader(TransactionId id) {
        Slot home = keyspace.slot(id.home());
        home.lock();
        try {
            boolean knows = home.isPrimary() && groups.term(groups.of(id.home())) >= id.term();
            return knows ? home.metadata().getOrDefault(Decision.note(id), new byte[0]) : null;
        } finally {
            home.unlock();
        }
    }

    /** Asks again for slots, and gives up what takes too long. */
    void tick() {
        long nowNs = nanoTime.getAsLong();
        for (Attempt attempt : List.copyOf(running.values())) {
            if (attempt.phase != Attempt.Phase.RESERVING) {
                continue;
            }
            if (nowNs - attempt.sinceNs > MAX_RESERVING_NS) {
                step(attempt, () -> refuse(attempt, NOT_RESERVED));
            } else if (attempt.asked.isDue(nowNs)) {
                step(attempt, () -> ask(attempt));
            }
        }
    }
}
