package dev.rondo.server.replication.merge;

import dev.rondo.membership.NodeId;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.protocol.ReplacedKeys;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.ReplicationMessages;
import dev.rondo.server.replication.stream.ReplicationTransport;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the entries and deletions of slots that other nodes have lost to this node in a merge. For each key, the later
 * write wins. This node accepts them only while it is the slot's primary and no script occupies the slot. After the
 * last entry, the sender learns whether it must send them again. Called on the transport's threads, one message at a
 * time for each sender.
 *
 * <p>If writes need a confirmation, and this node has all acknowledged writes of the sender, it takes nothing. So the
 * sender's other changes are discarded together, whatever their versions are.
 *
 * <p>The entries are writes of clients, so they need room as writes do. Without room, a cache treats a key as evicted.
 * Any other node refuses it, and the sender keeps its entries.
 */
public final class MergeReceiver {
    private static final Logger log = LoggerFactory.getLogger(MergeReceiver.class);

    private enum Refusal {
        NOT_SERVED,
        NO_MEMORY
    }

    /** A node that merges a slot into this node's. */
    private record Sender(NodeId node, int slot) {}

    private final SlotStates states;
    private final ReplicationTransport bus;
    private final Journal journal;
    private final Map<Sender, Refusal> refused = new ConcurrentHashMap<>();
    private final Map<NodeId, Long> warnedOfMerge = new ConcurrentHashMap<>();

    public MergeReceiver(SlotStates states, ReplicationTransport bus, Journal journal) {
        this.states = states;
        this.bus = bus;
        this.journal = journal;
    }

    /** Handles a MERGE_ENTRIES record. */
    public void entries(NodeId from, RecordReader record) {
        SlotState state = states.of(record.slot());
        Slot slot = state.slot();
        slot.lock();
        try {
            if (slot.isPrimary() && !slot.isOccupied()) {
                boolean isSuperseded = record.next() != 0 && state.timeline().includes(record.fixed(), record.number());
                if (!isSuperseded && !takeOrCompare(slot, record)) {
                    refused.put(new Sender(from, slot.index()), Refusal.NO_MEMORY);
                }
            } else {
                refused.put(new Sender(from, slot.index()), Refusal.NOT_SERVED);
            }
        } finally {
            slot.unlock();
        }
    }

    /** Handles a MERGE_END record. */
    public void end(NodeId from, RecordReader record) {
        Refusal refusal = refused.remove(new Sender(from, record.slot()));
        long number = record.number();
        if (refusal == Refusal.NO_MEMORY) {
            states.keyspace().memory().syncBudget().countRefusal();
            if (!Objects.equals(warnedOfMerge.put(from, number), number)) {
                log.warn(
                        "There is no room for the writes that node {} has taken during a split. That node keeps them"
                                + " and tries again. Delete keys, or raise this node's memory limit",
                        from.hex());
            }
        }
        bus.sendControl(from, ReplicationMessages.mergeAnswer(number, refusal == null, refusal == Refusal.NO_MEMORY));
    }

    /**
     * Takes the entries. If a fault interrupts this, the replicas must compare their data, because nobody knows what
     * has changed.
     */
    private boolean takeOrCompare(Slot slot, RecordReader record) {
        try {
            return take(slot, record);
        } catch (RuntimeException | Error e) {
            journal.becameUncertain(slot);
            throw e;
        }
    }

    /** Forgets a node that is gone. It will send its entries again. */
    public void forget(NodeId gone) {
        warnedOfMerge.remove(gone);
        refused.keySet().removeIf(sender -> sender.node.equals(gone));
    }

    /** Whether the owners of the slot can store another value. */
    private static boolean hasRoom(Slot slot, KeyState state) {
        return slot.memory().policy().mayMergeKey(slot.index(), isEvictable(slot, state));
    }

    private static boolean isEvictable(Slot slot, KeyState state) {
        EvictionPolicy policy = slot.memory().rules().policy();
        return policy.evicts() && (!policy.isVolatileOnly() || state.expireAtMs() != Entry.NO_EXPIRY);
    }

    /**
     * Applies the states that are newer than this node's, and passes them on to its replicas. Returns false if it has
     * refused some.
     */
    private boolean take(Slot slot, RecordReader record) {
        ReplacedKeys replaced = new ReplacedKeys();
        boolean hasAll = true;
        while (record.hasMore()) {
            KeyState state = KeyState.read(record, states.keyspace().types());
            if (!state.isNewerThan(slot)) {
                continue;
            }
            boolean fits = state.value() == null || hasRoom(slot, state);
            if (fits || isEvictable(slot, state)) {
                KeyState taken = fits ? state : state.evicted();
                taken.applyTo(slot);
                replaced.add(taken);
            } else {
                hasAll = false;
            }
        }
        if (replaced.newest() != 0) {
            slot.position().sequence(slot.position().sequence() + 1, replaced.newest());
            replaced.tell(journal, slot);
        }
        return hasAll;
    }
}
