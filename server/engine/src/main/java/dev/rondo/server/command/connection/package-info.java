/** Commands on the client's own connection: login, CLIENT, pub/sub, MULTI, client-side caching. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.command.connection;
