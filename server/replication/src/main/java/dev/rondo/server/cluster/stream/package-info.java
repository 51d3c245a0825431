/**
 * The commit modes {@code async} and {@code replica} of a sharded cluster. Start with {@code StreamCluster}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cluster.stream;
