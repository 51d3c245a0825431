/**
 * The data of a replicated server: one Raft log for all slots of all databases. {@code ReplicatedData} connects the
 * parts. {@code GroupLog} is the best place to start.
 */
@NullMarked
package dev.rondo.server.cluster.raft.data;

import org.jspecify.annotations.NullMarked;
