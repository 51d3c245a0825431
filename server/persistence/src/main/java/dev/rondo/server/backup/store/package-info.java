/** Backups at rest: folders and S3, manifests, and how a backup is read and checked. Knows no node. */
@NullMarked
package dev.rondo.server.backup.store;

import org.jspecify.annotations.NullMarked;
