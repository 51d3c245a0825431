/**
 * Puts a node together, starts it and stops it.
 *
 * <p>{@code CoreParts} is what every form has. One class adds the rest of each form: {@code SingleNode},
 * {@code ReplicatedNode}, {@code StreamShardedNode} and {@code RaftShardedNode}. {@code NodeAssembly} puts commands and
 * ports on top. {@code StartSequence} and {@code StopSequence} run the life cycle.
 */
@NullMarked
package dev.rondo.server.bootstrap;

import org.jspecify.annotations.NullMarked;
