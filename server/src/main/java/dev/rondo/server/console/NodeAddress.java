package dev.rondo.server.console;

import dev.rondo.server.net.Endpoint;

/**
 * A node that the console can talk to.
 *
 * @param name the address {@code host:port} that the cluster knows
 * @param endpoint where this node reaches it
 * @param isOwn whether this is the node of the console
 */
public record NodeAddress(String name, Endpoint endpoint, boolean isOwn) {}
