/** Gets the data out of the folders that are left after a cluster of commit mode {@code raft} has lost its quorum. */
@NullMarked
package dev.rondo.server.bootstrap.recovery;

import org.jspecify.annotations.NullMarked;
