/**
 * The commit mode {@code raft}: the slots are divided into Raft groups, and the leader of a group serves its slots.
 *
 * <p>{@link dev.rondo.server.cluster.raft.RaftCluster} is the entry point. {@code SlotStateMachine} keeps the slots
 * equal to the Raft log, {@code RaftCommits} holds the replies until a majority has the writes, {@code
 * CheckpointFolder} and {@code CheckpointTransfers} have the contents of checkpoints, {@code PeerTable} knows the
 * members of the groups. {@link dev.rondo.server.cluster.transaction.Transactions} runs requests over several slots.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cluster.raft;
