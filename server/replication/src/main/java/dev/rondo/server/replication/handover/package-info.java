/** Passes a slot from its primary to an in-sync replica without losing a write. */
@NullMarked
package dev.rondo.server.replication.handover;

import org.jspecify.annotations.NullMarked;
