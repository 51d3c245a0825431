/** Checks that replicas equal their primaries, on an operator's request. */
@NullMarked
package dev.rondo.server.replication.verify;

import org.jspecify.annotations.NullMarked;
