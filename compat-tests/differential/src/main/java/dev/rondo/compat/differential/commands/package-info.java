/** Compares what Rondo and redis-server reply to COMMAND, and lists the commands that Rondo lacks. */
@NullMarked
package dev.rondo.compat.differential.commands;

import org.jspecify.annotations.NullMarked;
