/**
 * Clients that know the outcome of every request, and checkers that compare these outcomes with what the commit mode
 * promises. They serve real and simulated clusters. {@link dev.rondo.compat.checks.ClusterChecks} is the entry.
 *
 * <p>The {@code Checker} compares the outcomes with the data on the nodes. With commit mode {@code raft}, the clients
 * only record what they do and see. At the end, the {@code Judge} passes the whole history to the checkers in
 * {@code history}. The {@code Report} shows the results.
 *
 * <p>The code of this module must run in the simulator. So it takes time, threads and all waiting from a
 * {@link dev.rondo.runtime.NodeRuntime}, never waits while it holds a lock, and prints nothing.
 *
 * <p>Reading order of the packages: {@code cluster}, {@code fault}, {@code scenario}, {@code promise}, {@code history}.
 */
@NullMarked
package dev.rondo.compat.checks;

import org.jspecify.annotations.NullMarked;
