/** The Prometheus metrics about the node as a whole. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.metrics.node;
