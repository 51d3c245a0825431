/** The command line. {@link dev.rondo.server.cli.Rondo} is the main class. */
@NullMarked
package dev.rondo.server.cli;

import org.jspecify.annotations.NullMarked;
