package dev.rondo.server.replication.merge;

import dev.rondo.membership.NodeId;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.protocol.ReplacedKeys;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.ReplicationMessages;
import dev.rondo.server.replication.stream.ReplicationTransport;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Takes the entries and deletions of slots that other nodes have lost to this node in a merge. For each key, the later
 * write wins. This node accepts them only while it is the slot's primary and no script occupies the slot. After the
 * last entry, the sender learns whether it must send them again. Called on the transport's threads, one message at a
 * time for each sender.
 *
 * <p>If writes need a confirmation, and this node has all acknowledged writes of the sender, it takes nothing. So the
 * sender's other changes are discarded together, whatever their versions are.
 */
public final class MergeReceiver {
    /** A node that merges a slot into this node's. */
    private record Sender(NodeId node, int slot) {}

    private final SlotStates states;
    private final ReplicationTransport bus;
    private final Journal journal;
    private final Set<Sender> refused = ConcurrentHashMap.newKeySet();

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
                boolean isSuperseded = record.next() != 0 && state.includes(record.fixed(), record.number());
                if (!isSuperseded) {
                    takeOrCompare(slot, record);
                }
            } else {
                refused.add(new Sender(from, slot.index()));
            }
        } finally {
            slot.unlock();
        }
    }

    /** Handles a MERGE_END record. */
    public void end(NodeId from, RecordReader record) {
        Sender sender = new Sender(from, record.slot());
        bus.sendControl(from, ReplicationMessages.mergeAnswer(record.number(), !refused.remove(sender)));
    }

    /**
     * Takes the entries. If a fault interrupts this, the replicas must compare their data, because nobody knows what
     * has changed.
     */
    private void takeOrCompare(Slot slot, RecordReader record) {
        try {
            take(slot, record);
        } catch (RuntimeException | Error e) {
            journal.becameUncertain(slot);
            throw e;
        }
    }

    /** Forgets a node that is gone. It will send its entries again. */
    public void forget(NodeId gone) {
        refused.removeIf(sender -> sender.node.equals(gone));
    }

    /** Applies the states that are newer than this node's, and passes them on to its replicas. */
    private void take(Slot slot, RecordReader record) {
        ReplacedKeys replaced = new ReplacedKeys();
        while (record.hasMore()) {
            KeyState state = KeyState.read(record, states.keyspace().types());
            if (state.isNewsTo(slot)) {
                state.applyTo(slot);
                replaced.add(state);
            }
        }
        if (replaced.newest() != 0) {
            slot.position().sequence(slot.position().sequence() + 1, replaced.newest());
            replaced.tell(journal, slot);
        }
    }
}
