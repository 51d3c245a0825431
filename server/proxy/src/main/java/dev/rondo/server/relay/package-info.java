/**
 * Lets every node of a replicated server stand for the primary. Read {@code RelayHandler} first, then {@code
 * WaitingClients} for the way to the primary, and {@code OrderlySwitch} for the move of sessions.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.relay;
