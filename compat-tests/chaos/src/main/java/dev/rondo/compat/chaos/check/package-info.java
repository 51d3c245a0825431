/**
 * Clients that know the outcome of every request, and checkers that compare these outcomes with what the commit mode
 * promises. The {@code Checker} compares them with the data on the nodes after each fault. With commit mode
 * {@code raft}, the clients only record what they do and see. At the end, the {@code Judge} passes the whole history to
 * the checkers in {@code dev.rondo.compat.chaos.history}. The {@code Report} shows the results.
 */
@NullMarked
package dev.rondo.compat.chaos.check;

import org.jspecify.annotations.NullMarked;
