/**
 * What a node keeps on disk in the commit modes async and replica: snapshots and the AOF. Start with {@code Storage}.
 */
@NullMarked
package dev.rondo.server.persistence;

import org.jspecify.annotations.NullMarked;
