package dev.rondo.server.replication.primary;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.PeerStream;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects which owners have confirmed a complete replica of which slots. The planner must not rely on other peers,
 * because they do not stay required (see {@link InSyncReplicas}). Confined to the thread that applies the slot tables.
 */
public final class ConfirmedReplicas {
    private final InSyncReplicas inSyncReplicas;
    private final SlotTable table;
    private final Map<NodeId, BitSet> byPeer = new HashMap<>();

    // Neighbouring slots mostly have the same follower.
    private @Nullable PeerStream lastStream;
    private BitSet lastSlots = new BitSet();

    ConfirmedReplicas(InSyncReplicas inSyncReplicas, SlotTable table) {
        this.inSyncReplicas = inSyncReplicas;
        this.table = table;
    }

    /** Adds a locked slot that this node serves. */
    public void add(Slot slot) {
        for (InSyncReplicas.SlotSubscription subscription : inSyncReplicas.of(slot.index())) {
            if (subscription.isComplete()) {
                slotsOf(subscription.stream).set(slot.index());
            }
        }
    }

    private BitSet slotsOf(PeerStream stream) {
        if (stream != lastStream) {
            lastStream = stream;
            lastSlots = byPeer.computeIfAbsent(stream.peer(), peer -> new BitSet(SlotTable.SLOTS));
        }
        return lastSlots;
    }

    /** The slots of each owner that follows any. No slot may be added afterwards. */
    public Map<NodeId, BitSet> byOwner() {
        byPeer.forEach((peer, slots) -> {
            for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(table.runEnd(slot))) {
                if (!table.isOwner(peer, slot)) {
                    slots.clear(slot, table.runEnd(slot));
                }
            }
        });
        byPeer.values().removeIf(BitSet::isEmpty);
        return byPeer;
    }
}
