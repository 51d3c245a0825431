package dev.rondo.server.cluster;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.table.SimulatedMembers;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.primary.ConfirmedReplicas;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** Counts the complete replicas in a simulated cluster, to decide whether it can take the next fault. */
public final class ReplicaCensus {
    private final SimulatedMembers cluster;
    private final int[] slots;
    private final int wanted;

    /** Expects {@code wanted} replicas of each slot, including the primary's. */
    public ReplicaCensus(SimulatedMembers cluster, int[] slots, int wanted) {
        this.cluster = cluster;
        this.slots = slots;
        this.wanted = wanted;
    }

    /**
     * Whether every slot has all its replicas, according to both its owners and its primary. One side is not enough: a
     * node that was excluded without noticing it regards an old replica as complete until the new stream of the primary
     * corrects this.
     */
    public boolean areComplete() {
        for (SimulatedNode node : cluster.nodes.values()) {
            if (node.nextView != null || node.nextTable != null || node.table.epoch() != cluster.newest.epoch()) {
                return false;
            }
        }
        for (int index : slots) {
            List<Member> owners = cluster.newest.owners(index);
            if (owners.size() < 2 || !owners.equals(cluster.newest.target(index)) || !areInSync(index, owners)) {
                return false;
            }
            if (copies(cluster.nodes.get(owners.get(0).id()), index) < owners.size() - 1) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether every slot has enough complete replicas, on any nodes, according to both the primary and the holders.
     * Slots may still be about to move, and a node that has returned may still have entries to merge.
     */
    public boolean areEnough() {
        for (int index : slots) {
            Member primary = cluster.newest.primary(index);
            SimulatedNode server = primary == null ? null : cluster.nodes.get(primary.id());
            if (server == null || !areEnough(server, index)) {
                return false;
            }
        }
        return true;
    }

    private boolean areEnough(SimulatedNode server, int index) {
        Slot slot = server.keyspace.slot(index);
        slot.lock();
        try {
            return slot.isPrimary() && copies(server, index) >= wanted - 1;
        } finally {
            slot.unlock();
        }
    }

    /**
     * Counts the complete replicas that both the primary and the holder confirm. One side is not enough: the primary
     * may count a replica that is gone, and the holder a replica that was complete only earlier. The newest table must
     * also list the holder. Otherwise the holder drops its replica as soon as it gets that table.
     */
    private int copies(SimulatedNode server, int index) {
        ConfirmedReplicas followers = server.replication.followers();
        Slot served = server.keyspace.slot(index);
        served.lock();
        try {
            followers.add(served);
        } finally {
            served.unlock();
        }
        Map<NodeId, BitSet> complete = followers.byOwner();
        int count = 0;
        for (SimulatedNode node : cluster.nodes.values()) {
            Slot slot = node.keyspace.slot(index);
            slot.lock();
            try {
                boolean follows = follows(node, slot, server.id());
                count += follows && complete.containsKey(node.id()) && cluster.newest.isOwner(node.id(), index) ? 1 : 0;
            } finally {
                slot.unlock();
            }
        }
        return count;
    }

    private boolean areInSync(int index, List<Member> owners) {
        Member primary = owners.get(0);
        for (Member owner : owners) {
            SimulatedNode node = cluster.nodes.get(owner.id());
            Slot slot = node.keyspace.slot(index);
            slot.lock();
            try {
                if (!(owner.equals(primary) ? slot.isPrimary() : follows(node, slot, primary.id()))) {
                    return false;
                }
            } finally {
                slot.unlock();
            }
        }
        return true;
    }

    /** Whether the node says that the (locked) slot is a complete replica of this primary. */
    private static boolean follows(SimulatedNode node, Slot slot, NodeId primary) {
        return slot.role() == Slot.Role.REPLICA
                && slot.isInSync()
                && primary.equals(node.replication.states().of(slot).source());
    }
}
