/**
 * Runs all Raft groups of a node on one thread. {@link dev.rondo.raft.node.RaftNode} connects the groups with
 * the disk, the network and the {@link dev.rondo.raft.node.StateMachine}, which has the data.
 *
 * <p>The leader of a group does not wait for the log: it executes a command at once, and hands over the effects as a
 * record. Only the reply waits. So a leader's state can be ahead of the log, and must be corrected if its last records
 * are lost.
 *
 * <p>Reading order: {@code StateMachine} and {@code LeaderTerm} are what a user of this package must know, {@code
 * RaftNode} is the entry point. {@code GroupDriver} has a group's inputs and outputs, {@code Applier} keeps the state
 * equal to the log, {@code Checkpoints} decides which checkpoints count. {@code NodeInvariant} lists the rules that the
 * promises rest on.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.raft.node;
