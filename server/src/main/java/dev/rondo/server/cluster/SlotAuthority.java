package dev.rondo.server.cluster;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import java.util.List;
import java.util.Set;

/**
 * Decides who serves the slots, in place of the slot tables that the coordinator makes. It passes its own tables to
 * {@link ClusterService#publish}.
 */
public interface SlotAuthority {

    /** The members of the cluster have changed. Called on the membership thread. */
    void membersChanged(List<Member> members);

    /** Whether requests should wait, because a slot that nobody serves will probably be served soon. */
    boolean isExpected(int slot);

    /**
     * The number of consecutive slots that the same node serves at any time. They change their roles in ascending
     * order.
     */
    int slotsPerGroup();

    /**
     * The members that this node hears.
     *
     * @param inView those that are in the view of the bus
     */
    List<Member> reachable(List<Member> inView);

    /**
     * Whether this node, or one that it hears, has heard another node after a time.
     *
     * @param atNs a value of {@link System#nanoTime}
     */
    boolean wasHeardAfter(NodeId node, long atNs);

    /** The number of other nodes that have every write before its client gets the reply. */
    int copiesOfWrites();

    /** A message from another node's authority has arrived. The buffer must not be kept. Called by any thread. */
    void received(NodeId from, byte[] buffer, int offset, int length);

    /**
     * Gives up the slots that some other nodes can serve without this one, until the next call. Must not block.
     *
     * @param successors the nodes that work while this one is stuck; empty if it is not stuck
     * @return whether there are such slots
     */
    boolean yieldTo(Set<NodeId> successors);
}
