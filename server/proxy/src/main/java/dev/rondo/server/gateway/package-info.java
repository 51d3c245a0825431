/**
 * The gateway: a port at which the whole cluster looks like one plain server, for clients that know nothing of
 * clusters. Read {@code GatewayHandler} first, then {@code ProxySession} and {@code ForwardedRequest}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.gateway;
