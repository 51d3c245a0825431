/** Which slots form a Raft group, and on which nodes each group belongs. */
@NullMarked
package dev.rondo.server.cluster.raft.group;

import org.jspecify.annotations.NullMarked;
