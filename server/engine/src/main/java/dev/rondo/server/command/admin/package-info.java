/** Commands on the node: its configuration, users and statistics. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.command.admin;
