/**
 * Redis's replication protocol, for moving in and out. {@link dev.rondo.server.psync.ReplicaOf} makes this server the
 * replica of a Redis, and {@link dev.rondo.server.psync.ReplicaFeed} lets a Redis be the replica of this server. Nodes
 * of Rondo don't use this protocol among themselves.
 */
@NullMarked
package dev.rondo.server.psync;

import org.jspecify.annotations.NullMarked;
