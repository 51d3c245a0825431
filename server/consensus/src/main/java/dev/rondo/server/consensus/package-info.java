/**
 * Replicates with Raft groups. A group owns a set of slots, and its leader serves them.
 *
 * <p>Start with {@code RaftCluster}, which drives the other parts. {@code GroupHost} runs the groups of this node, and
 * {@code Heartbeats} tells the other nodes of them. {@code ReplicatedForm} and {@code ShardedForm} add what only one
 * form needs. The subpackage {@code data} keeps the keys equal to the log.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.consensus;
