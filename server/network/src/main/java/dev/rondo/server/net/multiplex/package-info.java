/**
 * Many streams of bytes on one connection, each a channel of Netty with flow control of its own. Start with {@link
 * dev.rondo.server.net.multiplex.Multiplexer}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.net.multiplex;
