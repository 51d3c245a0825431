package dev.rondo.server.command.connection;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.TrackingStarter;
import dev.rondo.server.client.session.TrackingOptions;
import dev.rondo.server.command.Timer;
import dev.rondo.server.dispatch.Node;
import java.util.List;
import java.util.function.Supplier;

/** Gives the clients of one node their {@link ClientTracking}. Thread-safe. */
public final class NodeTracking implements TrackingStarter {
    private static final byte[] EVERY_KEY = {};

    private final Supplier<Node> node;
    private final Broadcast broadcast;

    public NodeTracking(Supplier<Node> node, Timer timer) {
        this.node = node;
        this.broadcast = new Broadcast(() -> node.get().databases().tracking(), timer);
    }

    @Override
    public void start(Client client, TrackingOptions options, List<byte[]> prefixes) {
        ClientTracking tracking = ClientTracking.of(client);
        if (tracking == null) {
            tracking = new ClientTracking(
                    client, node.get().clients(), node.get().databases().tracking(), broadcast);
            client.tracking(tracking);
        }
        tracking.start(options);
        if (options.broadcast()) {
            List<byte[]> wanted = prefixes.isEmpty() ? List.of(EVERY_KEY) : prefixes;
            wanted.forEach(tracking::listen);
        }
    }
}
