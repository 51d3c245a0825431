/** Sends a slot, or the entries that differ, to a replica that is not in sync. */
@NullMarked
package dev.rondo.server.replication.fullsync;

import org.jspecify.annotations.NullMarked;
