/**
 * Replicates slots: sends effects and full syncs to other nodes, applies what they send, and hands slots over.
 * Everything travels in the streams of {@code replication.stream}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.replication;
