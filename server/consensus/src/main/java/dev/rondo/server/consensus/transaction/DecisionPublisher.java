package dev.rondo.server.consensus.transaction;

import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Tells the leaders of all groups what the decided transactions change, again and again until a majority of each group
 * has it. Then it removes the note on the decision. It does this for all transactions whose home this node serves, also
 * those of earlier leaders. Confined to the thread of the transactions.
 */
final class DecisionPublisher {
    /** A decision with the groups that still have to confirm it. */
    private static final class Unfinished {
        final Map<Integer, List<SlotEffects>> left = new TreeMap<>();
        final RetryBackoff told = new RetryBackoff();
        final Set<Reservation> changed;

        Unfinished(Set<Reservation> changed) {
            this.changed = changed;
        }
    }

    private final Groups groups;
    private final Keyspace keyspace;
    private final SlotCommitter slots;
    private final LongSupplier nanoTime;
    private final Map<TransactionId, Unfinished> all = new HashMap<>();

    DecisionPublisher(Groups groups, Keyspace keyspace, SlotCommitter slots, LongSupplier nanoTime) {
        this.groups = groups;
        this.keyspace = keyspace;
        this.slots = slots;
        this.nanoTime = nanoTime;
    }

    /** Finishes the transactions whose decisions are among the notes of a slot. A majority must have these notes. */
    void finish(Map<String, byte[]> notes) {
        // Sorted, because the order of the map differs between processes, and simulations must replay.
        new TreeMap<>(notes).forEach((name, content) -> {
            if (Decision.isNote(name)) {
                finish(TransactionCodec.decodeDecision(content));
            }
        });
    }

    /** Finishes a transaction. A majority must have the decision. */
    void finish(Decision decision) {
        if (all.containsKey(decision.id())) {
            return;
        }
        Unfinished unfinished = new Unfinished(decision.changed());
        for (SlotEffects each : decision.effects()) {
            unfinished
                    .left
                    .computeIfAbsent(groups.of(each.reservation().slot()), any -> new ArrayList<>())
                    .add(each);
        }
        all.put(decision.id(), unfinished);
        tell(decision.id(), unfinished);
    }

    /**
     * Whether a decision changes a reserved slot. The holder of each slot may ask, so this must not read the whole
     * note.
     */
    boolean changes(TransactionId id, byte[] note, Reservation reservation) {
        Unfinished known = all.get(id);
        if (known != null) {
            return known.changed.contains(reservation);
        }
        return TransactionCodec.decodeDecision(note).changed().contains(reservation);
    }

    private void tell(TransactionId id, Unfinished unfinished) {
        unfinished.told.sent(nanoTime.getAsLong());
        unfinished.left.forEach((group, effects) ->
                groups.sendToLeader(group, TransactionCodec.encode(new TransactionMessage.Apply(id, group, effects))));
    }

    /** A majority of a group has the effects. */
    void applied(TransactionMessage.Applied message) {
        Unfinished unfinished = all.get(message.id());
        if (unfinished != null && unfinished.left.remove(message.group()) != null && unfinished.left.isEmpty()) {
            all.remove(message.id());
            forget(message.id());
        }
    }

    private void forget(TransactionId id) {
        Slot home = keyspace.slot(id.home());
        String note = Decision.note(id);
        home.lock();
        try {
            if (home.isPrimary() && home.metadata().containsKey(note)) {
                slots.change(home, MetadataEffects.withoutNote(note));
            }
        } finally {
            home.unlock();
        }
        slots.forget();
    }

    /** Repeats what was not confirmed. The next leader of a home does the rest if this node has stopped serving. */
    void tick() {
        all.keySet().removeIf(id -> !keyspace.slot(id.home()).isPrimary());
        long nowNs = nanoTime.getAsLong();
        all.forEach((id, unfinished) -> {
            if (unfinished.told.isDue(nowNs)) {
                tell(id, unfinished);
            }
        });
    }
}
