package dev.rondo.server.consensus.transaction;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.NodeId;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.SlotReservation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reserves slots for the transactions of all nodes, and applies their effects, in the groups that this node leads. A
 * reservation is a note in the slot, so it outlives this node. Only the home of the transaction ends it. Confined to
 * the thread of the transactions, except for {@link #serves}.
 */
final class TransactionParticipant {
    /** The name of the note on a reservation. */
    static final String RESERVED = "reserved";

    private static final int MAX_RELEASED = 10_000;

    /** A request for slots of a group that waits until others have left them. */
    private record Waiting(TransactionId id, int group) {}

    private final Groups groups;
    private final Keyspace keyspace;
    private final NodeMemory memory;
    private final MissingKeys missing;
    private final SlotCommitter slots;
    private final LongSupplier nanoTime;
    private final Executor thread;
    private final Map<Integer, SlotHolder> holders = new ConcurrentHashMap<>(); // by slot; some may be outdated
    private final Set<Waiting> waiting = new HashSet<>();
    private final AtomicLong reservationCount = new AtomicLong();
    /** The last transactions that were released. Their late requests would only disturb others. */
    private final Set<TransactionId> released = Collections.newSetFromMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<TransactionId, Boolean> eldest) {
            return size() > MAX_RELEASED;
        }
    });

    TransactionParticipant(
            Groups groups, Databases databases, SlotCommitter slots, LongSupplier nanoTime, Executor thread) {
        this.groups = groups;
        this.keyspace = databases.get(0);
        this.memory = databases.memory();
        this.missing = new MissingKeys(keyspace);
        this.slots = slots;
        this.nanoTime = nanoTime;
        this.thread = thread;
    }

    /**
     * This node begins to serve a locked slot. If the slot is reserved, no request must use it. Called on any thread.
     */
    void serves(Slot slot) {
        byte[] note = slot.metadata().get(RESERVED);
        if (note != null) {
            TransactionMessage.Inquiry reserved = TransactionCodec.decodeReservation(note);
            occupy(slot, reserved.id(), reserved.reservation(), true);
        }
    }

    private void occupy(Slot slot, TransactionId id, Reservation reservation, boolean isInherited) {
        SlotHolder holder = new SlotHolder(id, reservation, isInherited, nanoTime);
        reservationCount.incrementAndGet();
        slot.occupy(holder);
        holders.put(slot.index(), holder);
    }

    private static @Nullable SlotHolder holder(Slot slot, TransactionId id) {
        return slot.slotReservation() instanceof SlotHolder holder
                        && holder.id().equals(id)
                ? holder
                : null;
    }

    /** How often a slot was reserved on this node. Called on any thread. */
    long reservations() {
        return reservationCount.get();
    }

    // ---- the first phase ----

    /** Reserves all slots of a request together, or none. A request can come twice. */
    void reserve(NodeId coordinator, TransactionMessage.Reserve request) {
        int group = groups.of(keyspace.slotOfStored(request.keys().get(0)).index());
        if (waiting.contains(new Waiting(request.id(), group)) || released.contains(request.id())) {
            return;
        }
        SlotLocks locks = new SlotLocks();
        request.keys().forEach(key -> locks.add(keyspace.slotOfStored(key)));
        TransactionMessage.Refusal refusal = null;
        List<Reservation> reservations = new ArrayList<>();
        List<KeySnapshot> copies = List.of();
        locks.lock();
        try {
            if (!locks.all().stream().allMatch(Slot::isPrimary)) {
                return; // the coordinator will ask the next leader
            }
            SlotReservation other = other(locks.all(), request.id());
            String noRoom = groups.refusal(group);
            if (noRoom != null) {
                refusal = noRoom.equals(CommitMode.DISK_FULL)
                        ? TransactionMessage.Refusal.DISK_FULL
                        : TransactionMessage.Refusal.LOG_FULL;
            } else if (other == null) {
                copies = copies(request);
                refusal = copies == null ? TransactionMessage.Refusal.TOO_LARGE : null;
            } else if (request.mayWait()) {
                await(other, coordinator, request, group);
                return;
            } else {
                refusal = TransactionMessage.Refusal.BUSY;
            }
            if (refusal == null) {
                locks.all().forEach(slot -> reservations.add(reserve(slot, request.id())));
            }
        } finally {
            locks.unlock();
        }
        missing.trim();
        if (refusal != null) {
            groups.send(coordinator, TransactionCodec.encode(new TransactionMessage.Refused(request.id(), refusal)));
            return;
        }
        boolean isFull = locks.all().stream().anyMatch(slot -> memory.policy().isExhausted(slot.index()));
        byte[] answer = TransactionCodec.encode(
                new TransactionMessage.Reserved(request.id(), group, isFull, reservations, requireNonNull(copies)));
        slots.await(() -> groups.send(coordinator, answer), () -> {});
    }

    /** The first script or transaction that keeps one of the slots, besides this one. */
    private static @Nullable SlotReservation other(List<Slot> all, TransactionId id) {
        for (Slot slot : all) {
            SlotReservation slotReservation = slot.slotReservation();
            if (slotReservation != null && holder(slot, id) == null) {
                return slotReservation;
            }
        }
        return null;
    }

    private void await(SlotReservation other, NodeId coordinator, TransactionMessage.Reserve request, int group) {
        Waiting wait = new Waiting(request.id(), group);
        waiting.add(wait);
        other.await(() -> thread.execute(() -> {
            if (waiting.remove(wait)) {
                reserve(coordinator, request);
            }
        }));
    }

    private Reservation reserve(Slot slot, TransactionId id) {
        SlotHolder present = holder(slot, id);
        if (present != null) {
            slots.read(slot); // the first answer may be lost, or not sent yet
            return present.reservation();
        }
        Reservation reservation = new Reservation(slot.index(), slot.position().sequence() + 1);
        slots.change(slot, MetadataEffects.note(RESERVED, TransactionCodec.encode(id, reservation)));
        occupy(slot, id, reservation, false);
        return reservation;
    }

    /**
     * Copies the keys. Returns null if they are too large. A request that finds a copy expired deletes the
     * key, so that a leader with a slower clock can't show it again.
     */
    private @Nullable List<KeySnapshot> copies(TransactionMessage.Reserve request) {
        List<KeySnapshot> copies = new ArrayList<>();
        long bytes = 0;
        for (byte[] key : request.keys()) {
            Entry entry = keyspace.slotOfStored(key).find(key);
            if (entry != null) {
                bytes += Footprint.of(entry);
                if (bytes > Transactions.MAX_BYTES) {
                    return null;
                }
                copies.add(KeySnapshot.of(entry));
            } else if (request.isWatching()) {
                copies.add(KeySnapshot.ofMissing(key, missing.versionOf(keyspace.slotOfStored(key), key)));
            }
        }
        return copies;
    }

    // ---- the second phase ----

    /** Applies effects and frees their slots, unless that is already done. */
    void apply(NodeId home, TransactionMessage.Apply request) {
        for (SlotEffects each : request.effects()) {
            Slot slot = keyspace.slot(each.reservation().slot());
            slot.lock();
            try {
                if (!slot.isPrimary()) {
                    slots.forget();
                    return; // the home will tell the next leader
                }
                SlotHolder holder = holder(slot, request.id());
                if (holder != null && holder.reservation().equals(each.reservation())) {
                    free(slot, holder, each.commands());
                } else {
                    slots.read(slot); // an old leader may only believe that it is done
                }
            } finally {
                slot.unlock();
            }
        }
        byte[] answer = TransactionCodec.encode(new TransactionMessage.Applied(request.id(), request.group()));
        slots.await(() -> groups.send(home, answer), () -> {});
    }

    /** Frees slots without a change of their keys. If this gets lost, the slots are freed after an inquiry. */
    void release(TransactionMessage.Release request) {
        released.add(request.id());
        for (Reservation each : request.reservations()) {
            waiting.remove(new Waiting(request.id(), groups.of(each.slot())));
            Slot slot = keyspace.slot(each.slot());
            slot.lock();
            try {
                SlotHolder holder = holder(slot, request.id());
                if (holder != null && slot.isPrimary() && holder.reservation().isMeantBy(each)) {
                    free(slot, holder, List.of());
                }
            } finally {
                slot.unlock();
            }
        }
        slots.forget();
    }

    private void free(Slot slot, SlotHolder holder, List<byte[][]> commands) {
        List<byte[][]> all = new ArrayList<>(commands);
        all.add(MetadataEffects.withoutNote(RESERVED));
        slots.change(slot, all);
        slot.release(holder);
        holders.remove(slot.index(), holder);
        holder.releaseWaiting(); // this only schedules work
    }

    /** Asks for the decisions on the slots that were reserved long ago. */
    void tick() {
        holders.forEach((index, holder) -> {
            if (keyspace.slot(index).slotReservation() != holder) {
                holders.remove(index, holder);
                return;
            }
            if (holder.mayAsk()) {
                TransactionMessage inquiry = new TransactionMessage.Inquiry(holder.id(), holder.reservation());
                groups.sendToLeader(groups.of(holder.id().home()), TransactionCodec.encode(inquiry));
            }
            if (holder.isOverdue()) {
                holder.tellOverdue();
            }
        });
    }
}
