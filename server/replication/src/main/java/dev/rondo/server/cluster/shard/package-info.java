/**
 * What a node of a sharded cluster has in every commit mode. Start with {@code ShardService}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cluster.shard;
