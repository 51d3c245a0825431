/**
 * All that a node takes from its JVM and that differs from run to run: time, randomness, threads and the state of the
 * heap. A class that needs one of them gets a {@link dev.rondo.runtime.NodeRuntime} in its constructor. A real
 * node gets the JDK behind it, and a simulated node gets one seed and virtual time.
 *
 * <p>Files need no interface of their own: a {@link java.nio.file.Path} carries its file system, and the node derives
 * all paths from its configuration.
 *
 * <p>{@code RuntimeRulesTest} fails if a class of the node goes to the JDK directly.
 */
@NullMarked
package dev.rondo.runtime;

import org.jspecify.annotations.NullMarked;
