/**
 * Chaos tests that a seed controls, and measurements of a cluster under load. {@link dev.rondo.compat.chaos.Chaos} is
 * the command line, and every other command has a class of its own. A {@code ChaosRun} starts a cluster and its
 * clients, lets one fault after another happen, and checks the data after each. The package {@code fault} has the
 * cluster and its faults, and {@code load} the applications of the measurements. The clients and the checkers of a
 * {@code ChaosRun} are in the module {@code checks}.
 */
@NullMarked
package dev.rondo.compat.chaos;

import org.jspecify.annotations.NullMarked;
