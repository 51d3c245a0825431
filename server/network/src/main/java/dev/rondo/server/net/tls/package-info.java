/** TLS for the connections of clients: keys, certificates and cipher suites as redis.conf names them. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.net.tls;
