/** This node's part in the cluster: applies the slot table to its slots, and redirects clients to the right node. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cluster;
