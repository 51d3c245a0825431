/** The subcommands import, export, backup and restore. They move keys between Rondo, files and other servers. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cli.transfer;
