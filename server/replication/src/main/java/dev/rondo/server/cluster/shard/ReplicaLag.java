package dev.rondo.server.cluster.shard;

import dev.rondo.membership.Member;

/**
 * How far another node is behind this node's replication stream.
 *
 * @param backlogBytes bytes of the stream that the node has not applied yet
 * @param lagSeconds the age of the oldest record that it has not applied, counted up to double; 0 if there is none
 */
public record ReplicaLag(Member member, long backlogBytes, long lagSeconds) {}
