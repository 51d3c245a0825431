package dev.rondo.server.cluster;

import dev.rondo.membership.Member;

/**
 * How far another node is behind this node's replication stream.
 *
 * @param backlogBytes bytes of the stream that the node has not applied yet
 * @param lagSeconds seconds since the node last acknowledged anything; 0 if it has nothing to acknowledge
 */
public record ReplicaLag(Member member, long backlogBytes, long lagSeconds) {}
