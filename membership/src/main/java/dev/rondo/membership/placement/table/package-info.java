/** The slot table: the primary and the replicas of each slot. */
@NullMarked
package dev.rondo.membership.placement.table;

import org.jspecify.annotations.NullMarked;
