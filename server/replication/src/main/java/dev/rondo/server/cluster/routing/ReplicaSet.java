package dev.rondo.server.cluster.routing;

import dev.rondo.membership.NodeId;
import java.util.BitSet;
import java.util.Set;

/**
 * Slots that a node serves, and that are on the same nodes.
 *
 * @param slots must not be changed
 * @param inSync the primary and its in-sync replicas; with Raft, the voters that have caught up
 * @param members the number of nodes that should be in sync; with Raft, all voters
 */
public record ReplicaSet(BitSet slots, Set<NodeId> inSync, int members) {}
