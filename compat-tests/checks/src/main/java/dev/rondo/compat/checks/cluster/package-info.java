/**
 * The cluster as its clients see it. A real or simulated cluster implements {@code ClusterUnderTest}, which only opens
 * connections. {@code ClusterView} asks the nodes over these connections who owns which slot, whether the cluster is
 * whole, and whether its copies are equal.
 */
@NullMarked
package dev.rondo.compat.checks.cluster;

import org.jspecify.annotations.NullMarked;
