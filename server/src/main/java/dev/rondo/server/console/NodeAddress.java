package dev.rondo.server.console;

/**
 * A node that the console can talk to.
 *
 * @param name the address {@code host:port} that the cluster knows
 * @param host where this node reaches it
 * @param isOwn whether this is the node of the console
 */
public record NodeAddress(String name, String host, int port, boolean isOwn) {}
