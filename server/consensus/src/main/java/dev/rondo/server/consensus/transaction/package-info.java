/**
 * Transactions over several slots, which can belong to several Raft groups. {@link
 * dev.rondo.server.consensus.transaction.Transactions} is the entry point.
 *
 * <p>A node coordinates the requests of its own clients ({@code TransactionCoordinator}). The leaders of the groups
 * reserve slots for it and apply its decisions ({@code TransactionParticipant}). {@code DecisionPublisher} tells them
 * the decisions until all have them. The protocol and its reasons are in {@code server/docs/internals/consensus.md}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.consensus.transaction;
