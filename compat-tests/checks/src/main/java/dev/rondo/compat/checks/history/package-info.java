/**
 * Judges what the clients of a cluster saw. A history is a list of operations with their times and replies. So the
 * checks need no cluster. {@link dev.rondo.compat.checks.history.Linearizability} checks operations on single keys.
 * {@link dev.rondo.compat.checks.history.StrictSerializability} checks transactions on several lists.
 *
 * <p>Reading order: {@code Operation} and {@code Action} are the data of the first check. A {@code Model} translates
 * them into {@code Step}s, and {@code OrderSearch} looks for an order of these. {@code Transaction} and {@code Access}
 * are the data of the second check. {@code Dependencies} infers which transaction comes before which, and
 * {@code CycleSearch} finds transactions that come before each other.
 */
@NullMarked
package dev.rondo.compat.checks.history;

import org.jspecify.annotations.NullMarked;
