/**
 * The public API: {@link dev.rondo.server.RondoServer} runs a node inside a program, and
 * {@link dev.rondo.server.LocalCluster} a whole cluster.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server;
