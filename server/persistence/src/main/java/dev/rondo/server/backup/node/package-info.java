/** The part of a node in backups: it sends snapshots, runs the schedule, and shows the age of the last backup. */
@NullMarked
package dev.rondo.server.backup.node;

import org.jspecify.annotations.NullMarked;
