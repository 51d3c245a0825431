/**
 * {@code NodeAssembly} puts the parts of a node together, {@code StartSequence} starts them, and {@code StopSequence}
 * stops them.
 */
@NullMarked
package dev.rondo.server.bootstrap;

import org.jspecify.annotations.NullMarked;
