/** Digests of a slot's entries, with which two nodes find the entries that differ. */
@NullMarked
package dev.rondo.server.replication.digest;

import org.jspecify.annotations.NullMarked;
