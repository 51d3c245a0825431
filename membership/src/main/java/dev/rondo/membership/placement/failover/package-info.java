/** Decides which node serves a slot after a failure, a restart or a split. */
@NullMarked
package dev.rondo.membership.placement.failover;

import org.jspecify.annotations.NullMarked;
