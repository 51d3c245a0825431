/** Heartbeats and messages between the nodes of a Raft cluster. */
@NullMarked
package dev.rondo.server.consensus.peer;

import org.jspecify.annotations.NullMarked;
