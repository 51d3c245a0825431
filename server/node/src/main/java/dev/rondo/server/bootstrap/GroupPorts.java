package dev.rondo.server.bootstrap;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.process.Housekeeping;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.group.Group;
import dev.rondo.server.metrics.Info;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.relay.PrimaryRouter;
import dev.rondo.server.relay.RoleCommands;
import dev.rondo.server.relay.sentinel.Sentinel;
import dev.rondo.server.transport.Transport;
import org.jspecify.annotations.Nullable;

/** Puts together what clients of a replicated server meet: the relay, the roles of the nodes, and the sentinel. */
final class GroupPorts {
    private static final long TICK_MS = 200;

    private final Group group;
    private final Transport transport;
    private final Config config;
    private final Housekeeping housekeeping;
    private final PrimaryRouter router;
    private final RoleCommands role;

    GroupPorts(
            NodeRuntime runtime,
            Group group,
            Transport transport,
            Config config,
            Housekeeping housekeeping,
            PrimaryRole primaryRole) {
        this.group = group;
        this.transport = transport;
        this.config = config;
        this.housekeeping = housekeeping;
        this.router = new PrimaryRouter(runtime, group, transport, config, housekeeping);
        this.role = new RoleCommands(group, router, primaryRole);
    }

    /** See {@link RoleCommands#adapt}. */
    CommandSpec adapt(CommandSpec spec) {
        return role.adapt(spec);
    }

    RequestHandler newHandler(Node node) {
        return router.newHandler(node);
    }

    /** See {@link PrimaryRouter#outage}. */
    @Nullable String outage() {
        return router.outage();
    }

    /** Must be called before the listener binds its ports. */
    void open(Listener listener, Node node, Info info) {
        router.start(listener);
        housekeeping.every(TICK_MS, router::tick);
        info.add(replication(listener, node, false)).replaceAtReplicaPort(replication(listener, node, true));
        int port = config.get(Config.SENTINEL_PORT);
        if (port > 0) {
            int announced = config.get(Config.ANNOUNCE_SENTINEL_PORT);
            group.announceSentinelPort(announced == 0 ? port : announced);
            Sentinel sentinel = new Sentinel(group, transport, role, config);
            group.whenChanged(sentinel::refresh);
            housekeeping.every(TICK_MS, sentinel::refresh);
            listener.alsoOn(port, () -> sentinel.newHandler(node));
        }
    }

    private InfoSection replication(Listener listener, Node node, boolean isAtReplicaPort) {
        CommitStats commits = node.commitMode().stats();
        return InfoSection.of("Replication", text -> {
            role.describe(text, isAtReplicaPort);
            text.field("commit_mode", config.get(Config.COMMIT_MODE))
                    .field("commit_held_batches", commits.held.sum())
                    .field("commit_refused_requests", commits.refused.sum())
                    .field("commit_unconfirmed_requests", commits.unconfirmed.sum())
                    .field("relayed_clients", listener.relayedClients())
                    .field("relay_refused_clients", router.refusedClients());
        });
    }

    void addTo(Metrics metrics, Listener listener) {
        metrics.gauge(
                        "rondo_relayed_clients",
                        "Clients that this node relays to the primary",
                        listener.relayedClients())
                .counter(
                        "rondo_relay_refused_clients",
                        "Clients that were refused for lack of a primary",
                        router.refusedClients());
    }
}
