/**
 * The core of a Raft engine: {@link dev.rondo.raft.core.RaftGroup} is one member's part in one group, without
 * threads, clock, disk or network. {@link dev.rondo.raft.node.RaftNode} runs many of them.
 *
 * <p>Reading order: {@code MemberId}, {@code Members}, {@code Entry} and {@code Message} are the data, {@code Output}
 * is what the caller must do, {@code RaftGroup} has elections and the follower's part, {@code Leadership} the leader's.
 * {@code Rule} lists the rules that safety rests on.
 *
 * <p>"Paper" is "In Search of an Understandable Consensus Algorithm (Extended Version)" by Ongaro and Ousterhout, 2014.
 * "Thesis" is "Consensus: Bridging Theory and Practice" by Ongaro, 2014.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.raft.core;
