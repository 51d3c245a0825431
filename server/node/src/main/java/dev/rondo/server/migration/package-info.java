/**
 * Brings the data folders of older cluster versions into the present format. This is the only package that knows an
 * old format. Start reading at {@link dev.rondo.server.migration.FolderMigration}.
 */
@NullMarked
package dev.rondo.server.migration;

import org.jspecify.annotations.NullMarked;
