/**
 * The keys of Raft groups. A group owns a range of slots, and a replicated server is the case of one group that owns
 * all. The forms differ only in their {@code GroupKeys} and {@code ClientAccess}.
 *
 * <p>Reading order: {@code GroupLog} appends a leader's writes, {@code RaftCommits} decides when their replies leave,
 * {@code GroupStateMachine} and {@code WriteApplier} apply them on a follower. {@code GroupData} connects the parts.
 */
@NullMarked
package dev.rondo.server.consensus.data;

import org.jspecify.annotations.NullMarked;
