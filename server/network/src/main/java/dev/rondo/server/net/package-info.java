/**
 * Connections of clients: bytes to requests, replies to bytes, and backpressure. Also a client for other servers. This
 * package knows the protocol, not the commands.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.net;
