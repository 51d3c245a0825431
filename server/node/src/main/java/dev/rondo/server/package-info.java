/**
 * A Rondo node: {@link RondoServer} embeds one, {@link dev.rondo.server.cli.Rondo} is the command line.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server;
