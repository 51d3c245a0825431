/**
 * A model of JGroups with the protocols and timeouts of a real node. Each node has its own view, which it gets late or
 * not at all, so views disagree in the ways in which real ones do.
 */
@NullMarked
package dev.rondo.compat.simulation.bus;

import org.jspecify.annotations.NullMarked;
