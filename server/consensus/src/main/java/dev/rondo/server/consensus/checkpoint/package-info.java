/** Writes the checkpoints that shorten Raft logs, and fetches them from leaders. */
@NullMarked
package dev.rondo.server.consensus.checkpoint;

import org.jspecify.annotations.NullMarked;
