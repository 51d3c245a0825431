/**
 * Lets every node of a replicated server stand for the primary. Read {@code RelayHandler} first, then {@code
 * PrimaryRouter} and {@code Epoch}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.relay;
