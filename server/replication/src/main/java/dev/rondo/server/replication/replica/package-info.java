/** The replica's side: requests syncs, and applies what the primaries send. */
@NullMarked
package dev.rondo.server.replication.replica;

import org.jspecify.annotations.NullMarked;
