/** MIGRATE, which sends keys to another server. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.command.migrate;
