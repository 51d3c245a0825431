package dev.rondo.server.consensus.transaction;

import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.request.BorrowedValue;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Ends the transactions over several slots that were under way when a cluster stopped for good. As in a running
 * cluster, a transaction takes effect if it has a decision.
 *
 * <p>But the surviving logs of two groups can end at different moments. A slot may lack even its reservation, and the
 * home may have forgotten the decision. So every decision in the logs counts. Effects are whole values, so they also
 * fit a slot that is behind. For one thread.
 */
public final class TransactionRecovery {
    private record Decided(TransactionId id, SlotEffects effects) {}

    private final EffectApplier applier;

    /** By slot, and by the number of the change that has reserved it. */
    private final Map<Integer, SortedMap<Long, Decided>> decided = new HashMap<>();

    private final Set<TransactionId> completed = new HashSet<>();
    private final BitSet undecided = new BitSet();

    /** @param commands applies the effects on keys */
    public TransactionRecovery(EffectApplier commands) {
        this.applier = new MetadataEffects(commands);
    }

    /** Applies an effect from a log, and remembers the decision that it removes. */
    public @Nullable String apply(Slot slot, long version, long nowMs, byte[][] command, BorrowedValue value) {
        String removed = MetadataEffects.removedNote(command);
        if (removed != null) {
            remember(removed, slot.metadata().get(removed));
        }
        return applier.apply(slot, version, nowMs, value.fill(command));
    }

    /** Remembers the decisions in a locked slot. All slots must come here before the first one is settled. */
    public void survey(Slot slot) {
        slot.metadata().forEach(this::remember);
    }

    private void remember(String name, byte @Nullable [] note) {
        if (note != null && Decision.isNote(name)) {
            Decision decision = TransactionCodec.decodeDecision(note);
            for (SlotEffects each : decision.effects()) {
                decided.computeIfAbsent(each.reservation().slot(), slot -> new TreeMap<>())
                        .put(each.reservation().change(), new Decided(decision.id(), each));
            }
        }
    }

    /** Applies the decided effects that a locked slot lacks, and removes its notes. */
    public void settle(Slot slot, long nowMs) {
        byte[] note = slot.metadata().get(TransactionParticipant.RESERVED);
        TransactionMessage.Inquiry held = note == null ? null : TransactionCodec.decodeReservation(note);
        undecided.set(slot.index(), held != null);
        for (Decided each :
                decided.getOrDefault(slot.index(), Collections.emptySortedMap()).values()) {
            Reservation reservation = each.effects.reservation();
            if (new TransactionMessage.Inquiry(each.id, reservation).equals(held)) {
                undecided.clear(slot.index());
                complete(slot, each, nowMs);
            } else if (reservation.change() > slot.position().sequence()) {
                complete(slot, each, nowMs);
            }
        }
        List.copyOf(slot.metadata().keySet()).forEach(name -> slot.setMetadata(name, null));
    }

    private void complete(Slot slot, Decided transaction, long nowMs) {
        long version = slot.position().nextVersion(nowMs);
        for (byte[][] command : transaction.effects.commands()) {
            if (applier.apply(slot, version, nowMs, command) != null) {
                throw new IllegalStateException(
                        "slot " + slot.index() + ": " + DatabaseEffects.nameOf(command) + " of a transaction fails");
            }
        }
        completed.add(transaction.id);
    }

    /** The number of transactions that some slot lacked. */
    public int completed() {
        return completed.size();
    }

    /** The slots that were reserved, and were freed without a change. */
    public BitSet undecidedSlots() {
        return (BitSet) undecided.clone();
    }
}
