/** The primary's side: sends effects to the in-sync replicas, and counts their acknowledgements. */
@NullMarked
package dev.rondo.server.replication.primary;

import org.jspecify.annotations.NullMarked;
