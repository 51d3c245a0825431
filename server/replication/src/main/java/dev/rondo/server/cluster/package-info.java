/**
 * This node as a member of its cluster, in any form. Start with {@code ClusterService}.
 *
 * <p>A {@code Replicator} keeps the replicas: {@code stream} has the one that follows the coordinator's tables, and
 * {@code raft} the one with Raft groups. {@code shard} and {@code routing} have what only a sharded cluster needs.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cluster;
