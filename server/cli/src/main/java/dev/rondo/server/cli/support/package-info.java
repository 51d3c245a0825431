/** What several subcommands share. */
@NullMarked
package dev.rondo.server.cli.support;

import org.jspecify.annotations.NullMarked;
