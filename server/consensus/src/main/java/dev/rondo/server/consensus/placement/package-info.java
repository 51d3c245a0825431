/** Which slots form a Raft group, and on which nodes each group belongs. */
@NullMarked
package dev.rondo.server.consensus.placement;

import org.jspecify.annotations.NullMarked;
