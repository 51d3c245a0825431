/** Real nodes on simulated machines. {@link dev.rondo.compat.simulation.cluster.Simulation} is the place to start. */
@NullMarked
package dev.rondo.compat.simulation.cluster;

import org.jspecify.annotations.NullMarked;
