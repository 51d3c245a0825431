package dev.rondo.server.replication.state;

import dev.rondo.membership.Identity;
import dev.rondo.server.keyspace.Slot;
import java.util.Map;

/** Receives the changes that streams cause on this node, and supplies what they need to know. Must not block. */
public interface ReplicationListener {
    /**
     * Called when this node serves other slots than before, when its set of complete replicas changes, or when another
     * node has a complete replica of a slot that this node serves. The caller may hold a slot's lock.
     */
    void inventoryChanged();

    /**
     * Called when a stream from or to this node has ended, so that the replicas that followed it are invalid. This must
     * be reported soon: until then, the planner may give up other replicas in their favor. No slot is locked.
     */
    void replicasLost();

    /** Called when another node has taken the (locked) slot over. This node has a replica of it, or will get one. */
    void handedOver(Slot slot);

    /** Called when the new primary has not taken the (locked) slot, so that this node continues to serve it. */
    void kept(Slot slot);

    /** Called when another node has taken a slot over. The slot table may not show this yet. No lock is held. */
    void served(Identity by, int slot);

    /** The nodes that are away and may return with old data, each with the remaining time for this. No lock is held. */
    Map<Identity, Long> missedForMs();

    /** Called when another node reports that a node is away and may return with old data. No lock is held. */
    void missed(Identity node, long forMs);
}
