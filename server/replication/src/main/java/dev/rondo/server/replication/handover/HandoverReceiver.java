package dev.rondo.server.replication.handover;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.ReplicationMessages;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.replication.stream.Streams;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes slots over from their old primaries. This is the other side of {@link HandoverSender}. The slot's lock guards
 * everything that concerns a slot.
 *
 * <ul>
 *   <li>A takeover requires a complete replica that ends at the old primary's last effect.
 *   <li>A primary that a newer table has replaced can't hand the slot over. Otherwise its successor and this node would
 *       both serve the slot.
 *   <li>A repeated question gets the same answer as the first time, because this node may have handed the slot on by
 *       then. Any other question about a slot that this node serves is refused: the two nodes have different writes.
 * </ul>
 */
public final class HandoverReceiver {
    private static final Logger log = LoggerFactory.getLogger(HandoverReceiver.class);

    private final SlotStates states;
    private final ReplicationTransport bus;
    private final Streams streams;
    private final InSyncReplicas inSyncReplicas;
    private final ReplicationListener listener;
    private final LongSupplier nanoTime;
    private final Identity self;
    private final Supplier<SlotTable> table;

    public HandoverReceiver(
            LongSupplier nanoTime,
            Identity self,
            SlotStates states,
            ReplicationTransport bus,
            Streams streams,
            InSyncReplicas inSyncReplicas,
            ReplicationListener listener,
            Supplier<SlotTable> table) {
        this.nanoTime = nanoTime;
        this.self = self;
        this.states = states;
        this.bus = bus;
        this.streams = streams;
        this.inSyncReplicas = inSyncReplicas;
        this.listener = listener;
        this.table = table;
    }

    /**
     * Detects that the new primary has taken the slot before its answer arrives: only the primary sends records of a
     * slot.
     */
    public void noteNewOwner(NodeId from, SlotState state) {
        if (state.phase() == Phase.HANDING_OVER && state.isFrom(from)) {
            handedOver(state, from);
        }
    }

    /**
     * Called when the new primary serves the (locked) slot. This node follows it, unless its stream was interrupted
     * meanwhile.
     */
    void handedOver(SlotState state, NodeId newOwner) {
        inSyncReplicas.requireNobody(state.slot().index());
        state.slot().position().acknowledgeAll(); // the new primary has all writes
        if (state.isFrom(newOwner)) {
            state.followNext(newOwner, streams.identityOf(newOwner));
        } else {
            state.become(Phase.MISSING);
            state.invalidate();
        }
        listener.handedOver(state.slot());
        listener.inventoryChanged();
    }

    /** The answers to the HANDOVER records in one message of an old primary. Confined to one thread. */
    public static final class Answers {
        private final Map<Long, Boolean> byNumber = new LinkedHashMap<>();
        private final List<Integer> newSlots = new ArrayList<>();
    }

    /**
     * Handles a HANDOVER record: this node should serve a slot. The old primary waits until the answer is {@linkplain
     * #send sent}, and may ask twice. Returns the slot.
     */
    public int handover(NodeId from, RecordReader record, Answers answers) {
        SlotState state = states.of(record.slot());
        Slot slot = state.slot();
        long sequence = record.number();
        long number = record.number();
        long epoch = record.number();
        Identity oldOwner = streams.identityOf(from);
        if (oldOwner == null) {
            return slot.index(); // it is gone, and its replicas here become orphans
        }
        boolean wasTaken;
        boolean isNew = false;
        slot.lock();
        try {
            state.settle();
            wasTaken = state.handover().wasTaken(oldOwner, number);
            if (!wasTaken) { // a repeated question does not show that the sender has taken the slot back
                noteNewOwner(from, state);
                isNew = !slot.isServed() && takeOver(from, state, sequence, epoch);
                if (isNew) {
                    state.handover().taken(oldOwner, number, epoch);
                }
            }
        } finally {
            slot.unlock();
        }
        answers.byNumber.putIfAbsent(number, wasTaken || isNew);
        if (isNew) {
            answers.newSlots.add(slot.index());
        }
        return slot.index();
    }

    /** Sends the answers, if there are any. One message for all is much cheaper than one for each slot. */
    public void send(NodeId oldOwner, Answers answers) {
        if (!answers.byNumber.isEmpty()) {
            bus.sendControl(oldOwner, ReplicationMessages.handoverAnswers(answers.byNumber));
        }
        if (!answers.newSlots.isEmpty()) {
            tellOthers(oldOwner, answers.newSlots);
        }
    }

    /**
     * Tells the other nodes that this node serves the slots. Clients ask any node for the slots, and the next table
     * comes later.
     */
    private void tellOthers(NodeId oldOwner, List<Integer> slots) {
        ReplicationControl served = ReplicationMessages.served(slots);
        for (NodeId peer : streams.reachable()) {
            if (!peer.equals(oldOwner)) {
                bus.sendControl(peer, served);
            }
        }
    }

    /** Makes this node the primary, if its replica is complete and ends where the old primary says. */
    private boolean takeOver(NodeId from, SlotState state, long sequence, long epoch) {
        Slot slot = state.slot();
        String flaw = flawOfReplica(from, state, sequence, epoch);
        if (flaw != null) {
            log.info("Slot {}: handover from {} refused, {}", slot.index(), from.hex(), flaw);
            if (state.isFrom(from)) {
                state.invalidate();
                listener.inventoryChanged();
            }
            return false;
        }
        state.serve(new Term(epoch, self), nanoTime.getAsLong());
        state.handover().newOwner(null);
        PeerStream back = streams.to(from);
        if (back != null) {
            inSyncReplicas.start(slot.index(), back, back.end());
            back.wantAnswerForAwaited();
        }
        listener.inventoryChanged();
        return true;
    }

    /** The reason why this node can't serve the slot from its replica; null if it can. */
    private @Nullable String flawOfReplica(NodeId from, SlotState state, long sequence, long epoch) {
        if (state.phase() != Phase.IN_SYNC) {
            return "the replica here is " + state.phase();
        } else if (!state.isFrom(from)) {
            return "the replica follows " + state.source();
        } else if (state.slot().position().sequence() != sequence) {
            return "the replica ends at " + state.slot().position().sequence() + " instead of " + sequence;
        }
        SlotTable now = table.get();
        int slot = state.slot().index();
        boolean isPlanned =
                now.epoch() <= epoch || now.isPrimary(self.id(), slot) || now.isHandover(from, self.id(), slot);
        return isPlanned ? null : "a newer table has another plan";
    }
}
