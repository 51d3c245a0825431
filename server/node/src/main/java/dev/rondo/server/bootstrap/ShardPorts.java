package dev.rondo.server.bootstrap;

import dev.rondo.server.client.Clients;
import dev.rondo.server.cluster.commands.RoleCommand;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.gateway.Gateway;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RequestHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts together what clients of a sharded cluster meet: redirects at the main port, and the gateway. */
final class ShardPorts implements ClientPorts {
    private final ShardedNode node;
    private final CoreParts core;
    private final NodeParts parts;
    private final Gateway gateway;

    ShardPorts(ShardedNode node, NodeParts parts) {
        this.node = node;
        this.core = node.core;
        this.parts = parts;
        this.gateway = new Gateway(new GatewayTopology(node.shards), parts);
    }

    @Override
    public void complete(List<CommandSpec> commands, List<CommandSpec> ofRondo, @Nullable SafetyCheck safety) {
        commands.addAll(
                Commands.ofCluster(core, node.cluster, node.shards, safety, Commands.withLinks(parts, ofRondo)));
        commands.addAll(Commands.ofReplicas(core, node.newWriteTracker(), RoleCommand.of(node.shards)));
    }

    @Override
    public RequestHandler newHandler() {
        return gateway.newClusterHandler();
    }

    @Override
    public void open(Listener listener) {
        Clients clients = core.node().clients();
        node.shards.announceMovesTo(clients::doesAnyoneGetMoveNotices, clients::announceMove, core.clock);
        node.addTo(parts.info());
        node.acceptLinks(listener);
        gateway.countSubscribers();
        core.engine.housekeeping().every(Gateway.TICK_MS, gateway::tick);
        int port = core.config.get(Config.GATEWAY_PORT);
        if (port > 0) {
            listener.alsoOn(port, gateway::newHandler);
            gateway.addTo(parts.info());
        }
    }
}
