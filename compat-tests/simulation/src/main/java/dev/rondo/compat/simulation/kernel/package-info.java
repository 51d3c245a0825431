/**
 * Virtual time, and the processes and threads that run in it. {@link dev.rondo.compat.simulation.kernel.Scheduler} has
 * the order of all events, and {@link dev.rondo.compat.simulation.kernel.SimulatedProcess} is the runtime of one node.
 * Only one task runs at any time, so nothing in the simulator needs a lock.
 */
@NullMarked
package dev.rondo.compat.simulation.kernel;

import org.jspecify.annotations.NullMarked;
