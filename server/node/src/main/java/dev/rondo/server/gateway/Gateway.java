package dev.rondo.server.gateway;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.metrics.Info;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.net.RequestHandler;
import java.util.List;

/**
 * The gateway of one node: a port at which the whole cluster looks like one plain server. Every node of a cluster has
 * this object, because it also lets in the gateways of other nodes. Thread-safe.
 */
public final class Gateway {
    private final Topology topology;
    private final NodeParts parts;
    private final GatewayStats stats = new GatewayStats();
    private final KeyspaceEventRelay events;

    public Gateway(Topology topology, NodeParts parts) {
        this.topology = topology;
        this.parts = parts;
        this.events = new KeyspaceEventRelay(topology, stats, parts.broker());
    }

    /** The subcommands of RONDO for the gateways of other nodes. */
    public List<CommandSpec> subcommands() {
        return new LinkCommands(parts).subcommands();
    }

    /** Creates the handler of one event loop for the clients of the gateway. */
    public RequestHandler newHandler() {
        Node node = parts.node().get();
        return new GatewayHandler(
                node,
                new Router(node, topology, stats),
                events,
                new CrossSlotHint(parts.config().get(Config.COMMIT_MODE)));
    }

    /** Adds the section of INFO. */
    public void addTo(Info info) {
        info.add(InfoSection.of("Gateway", stats::write));
    }
}
