/**
 * Backups. {@link dev.rondo.server.backup.Backup} collects a snapshot from each primary, for the command line or for
 * the schedule. The package {@code node} has the other end, and {@code store} keeps the files.
 */
@NullMarked
package dev.rondo.server.backup;

import org.jspecify.annotations.NullMarked;
