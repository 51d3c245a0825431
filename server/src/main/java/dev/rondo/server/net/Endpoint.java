package dev.rondo.server.net;

import dev.rondo.server.net.tls.ClientTls;
import org.jspecify.annotations.Nullable;

/**
 * Where and how to connect to a server.
 *
 * @param port 0 if the server has no port of the kind that is needed
 * @param tls null for a connection without TLS
 */
public record Endpoint(String host, int port, @Nullable ClientTls tls) {}
