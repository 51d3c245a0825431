package dev.rondo.server.console;

import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * A node that the console can talk to.
 *
 * @param name the address {@code host:port} that the cluster knows
 * @param endpoint its port for clients
 * @param transport opens links on which this node can act for any user; null for the node of the console
 */
public record NodeAddress(
        String name, Endpoint endpoint, @Nullable ChannelOpener transport) {
    boolean isOwn() {
        return transport == null;
    }
}
